import type { AnyNode, CatchClause, Function as FunctionNode, Program } from "acorn";
import { full } from "acorn-walk";
import type MagicString from "magic-string";
import { CALL_DEPTH_MAX } from "./meter.js";

/** Makes loops, functions, `catch` and spreads call the meter. `meter` must be a name that the program doesn't use. */
export function instrument(text: MagicString, program: Program, meter: string): void {
  const step = `if(--${meter}.fuel<0)${meter}.stop();`;
  const enter = `try{if(--${meter}.fuel<0||++${meter}.depth>${CALL_DEPTH_MAX})${meter}.stop();`;
  const leave = `}finally{${meter}.depth--}`;

  /** Call this for inner nodes first, so that the added text nests correctly. */
  function around({ start, end }: AnyNode, before: string, after: string): void {
    text.prependRight(start, before);
    text.appendLeft(end, after);
  }

  function loop(body: AnyNode): void {
    if (body.type === "BlockStatement") text.appendLeft(body.start + 1, step);
    else around(body, `{${step}`, "}");
  }

  function call({ body, generator }: FunctionNode): void {
    if (body.type !== "BlockStatement") return around(body, `{${enter}return `, `${leave}}`);
    // A generator needs no `enter`, because realm.ts counts the depth in each call to its `next`.
    text.appendLeft(body.start + 1, generator ? step : enter);
    if (!generator) text.appendLeft(body.end - 1, leave);
  }

  function handler({ param, body }: CatchClause): void {
    let error = `${meter}e`;
    if (param) error = param.type === "Identifier" ? param.name : "null";
    else text.prependRight(body.start, `(${error})`);
    text.appendLeft(body.start + 1, `${meter}.caught(${error});`);
  }

  full(program, (each) => {
    const node = each as AnyNode;
    switch (node.type) {
      case "ForStatement":
      case "ForInStatement":
      case "ForOfStatement":
      case "WhileStatement":
      case "DoWhileStatement":
        return loop(node.body);
      case "FunctionDeclaration":
      case "FunctionExpression":
      case "ArrowFunctionExpression":
        return call(node);
      case "CatchClause":
        return handler(node);
      case "SpreadElement":
        return around(node.argument, `${meter}.spread(`, ")");
    }
  });
}
