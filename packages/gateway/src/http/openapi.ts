const ref = (schema: string) => ({ $ref: `#/components/schemas/${schema}` });
const json = (schema: string, text: string) => ({ description: text, content: { "application/json": { schema: ref(schema) } } });
const failure = (description: string) => json("Failure", description);
const field = (type: string, description: string) => ({ type, description });
const textOrNull = (description: string) => ({ type: "string", nullable: true, description });
const object = (properties: object, limits: object = {}) => {
  return { type: "object", required: Object.keys(properties), ...limits, properties };
};

export function openapi(version: string, service: string, usage: string, needsToken: boolean): object {
  return {
    openapi: "3.0.3",
    info: {
      title: "bft gateway",
      version,
      license: { name: "MIT", url: "https://opensource.org/license/mit" },
      description: `Executes operations on a replicated service. This cluster's service is ${service}, which knows: ${usage}`,
    },
    servers: [{ url: "/" }],
    ...(needsToken ? { security: [{ token: [] }] } : {}),
    paths: {
      "/operations": {
        post: {
          operationId: "execute",
          summary: "Execute operations one after the other, with nothing between them",
          parameters: [
            {
              name: "Idempotency-Key",
              in: "header",
              description:
                "Makes it safe to send the request again if there was no answer: the operations are executed only once, and you get the first results. Use a new key, such as a UUID, for each request.",
              schema: { type: "string", pattern: "^[!-~]{1,128}$" },
            },
          ],
          requestBody: {
            required: true,
            content: { "application/json": { schema: ref("Operations"), example: { operations: ["set x 1", "get x"] } } },
          },
          responses: {
            200: json("Results", "The cluster executed the operations. The service can have refused some."),
            400: failure("The request is not well-formed."),
            401: failure("The token is missing or wrong."),
            403: failure("The request comes from a page of another site."),
            408: failure("The request stopped arriving."),
            409: failure("The idempotency key was used for other operations."),
            413: failure("The request is too large."),
            415: failure("The body is compressed."),
            422: failure("The results are too long to be remembered for an idempotency key."),
            503: failure("The cluster does not answer or the gateway is busy, and the operations were not executed."),
            504: failure("No answer came in time, and the operations might still be executed."),
          },
        },
      },
      "/health": {
        get: {
          operationId: "health",
          summary: "Whether the gateway reaches enough replicas",
          responses: {
            200: json("Health", "The cluster can answer."),
            401: failure("The token is missing or wrong."),
            503: json("Health", "Too few replicas can be reached, or none answers."),
          },
        },
      },
    },
    components: {
      ...(needsToken ? { securitySchemes: { token: { type: "http", scheme: "bearer" } } } : {}),
      schemas: {
        Operations: object(
          { operations: { type: "array", minItems: 1, items: { type: "string" } } },
          { additionalProperties: false },
        ),
        Results: object({
          ok: field("boolean", "True if the service accepted every operation."),
          results: { type: "array", items: ref("Result"), description: "One for each operation." },
          seq: field("integer", "Place in the cluster's order."),
        }),
        Result: object(
          {
            ok: { type: "boolean" },
            value: textOrNull("What the operation returned."),
            error: textOrNull("Why the service refused the operation; it then changed nothing."),
            mayBeCut: field("boolean", "True if a scan has reached its limit, so that more keys can match. Otherwise missing."),
          },
          { required: ["ok", "value", "error"] },
        ),
        Health: object({
          ok: { type: "boolean" },
          replicas: { type: "integer" },
          reachable: field("integer", "Replicas to which the gateway is connected."),
          needed: field("integer", "Replicas without which the cluster cannot answer."),
          waitingMs: field("integer", "How long the cluster has not answered."),
        }),
        Failure: object({
          error: object({
            code: { type: "string" },
            message: { type: "string" },
            mayHaveExecuted: field(
              "boolean",
              "False if the operations were not executed and will not be. If true, send them again with the same idempotency key.",
            ),
          }),
        }),
      },
    },
  };
}
