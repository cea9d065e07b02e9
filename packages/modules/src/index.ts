export { ensureFolder, holdsOnlyLitter, isLitter } from "./folders.js";
export { beginsLike, entryAt, headOf, isPresent, refuseUnlessOwn, takenError } from "./own-files.js";
export {
  decodeText,
  jsonProblem,
  LineDecoder,
  linkAt,
  makeFolder,
  namesIn,
  natural,
  numbersIn,
  openFile,
  readAs,
  readIfThere,
  readJson,
  replaceFile,
  requireUtf8,
  sizeOfFile,
  syncFolder,
  TextError,
  textIfThere,
  unfinishedFor,
} from "./text.js";
export { type Bundle, builtModule, bundleOf, bundleWith, comparableCode, portableCode } from "./user-module/build.js";
export type { Inspector } from "./user-module/differences/inspect.js";
export type { NamedFunction } from "./user-module/functions.js";
export type { Instrumented } from "./user-module/instrument.js";
export { defaultExportOf, runnable, UserModule } from "./user-module/load.js";
export { type Position, splitOrigin } from "./user-module/origin.js";
export { packageTypeIn } from "./user-module/package-type.js";
export { BuiltIns } from "./user-module/state/built-ins.js";
export type { Exposed } from "./user-module/state/expose.js";
export { Roots } from "./user-module/state/roots.js";
export type { Probed, Statement } from "./user-module/statements.js";
export type { BuiltService } from "./user-service/build.js";
export { ModuleError, UserService } from "./user-service/user-service.js";
