// The types of the JSDoc comments, first the JSON that the page exchanges with package play.
// Only the type checker reads this file.

interface Setup {
  wasm: boolean;
  maxQuery: number;
  options: Partial<State>;
  examples: { group: string; title: string; state: State }[];
}

/** A play.Query. Its other keys are the names of the form's controls. */
interface State {
  files: SourceFile[];
  view?: string;
  url?: string;
  headers?: string;
  [field: string]: unknown;
}

/** What an entry of the history shows. `error` says why its link could not be read at all. */
interface Visit { state: State; missing: string[]; error?: string; isLinkUnopened?: boolean }

interface SourceFile { name: string; text: string }
interface TypedRequest { method?: string; url: string; headers?: string }
interface Position { file: string; line?: number }
interface HeaderOp { op: string; name: string; value?: string }
interface Route { pattern: string; priority?: number; source: string; at?: Position }
interface Dropped { what: string; code: string; detail: string; at?: Position }
interface Candidate extends Route { code: string; reason?: string }

interface Reply {
  error?: string;
  diagnostics?: Diagnostic[];
  mesh?: boolean;
  trace?: Trace;
  rewrite?: Rewrite;
  suggestions?: TypedRequest[];
  migration?: Migration;
  migrated?: Trace;
}

interface Diagnostic extends Position {
  level: 'error' | 'warning' | 'note';
  code: string;
  key?: string;
  detail: string;
  related?: string[];
}

interface Rewrite { url: string; refused?: string; changed?: string[]; steps?: Step[] }

interface Trace {
  url: string;
  cleaned?: string;
  net_http_refuses?: string;
  claims?: { object: string; class?: string; rewriter?: string }[];
  lookups?: { listener?: string; url: string; candidates?: Candidate[] }[];
  route?: Route;
  dropped?: Dropped[];
  steps?: Step[];
  redirect?: { how: string; steps?: Step[]; status?: number };
  backends?: Backend[];
  request_headers?: HeaderOp[];
  response_headers?: HeaderOp[];
  settings?: { Name: string; Text: string }[];
  status?: number;
  location?: string;
  cause?: string;
  hint?: string;
  visibility?: Visibility[];
}

interface Step {
  hook: string;
  action?: string;
  code: string;
  before: string;
  after: string;
  error?: string;
  origin?: string;
  at?: Position;
}

interface Backend {
  name: string;
  percent: number;
  weight: number;
  upstream?: string;
  addresses?: string[];
  protocol?: string;
  forwarded?: string;
  steps?: Step[];
  status?: number;
  error?: string;
  request_headers?: HeaderOp[];
  response_headers?: HeaderOp[];
}

interface Visibility {
  host: string;
  client: string;
  visible: boolean;
  reason: string;
  entry?: string;
  level?: string;
  policy?: string;
  isService?: boolean;
  sidecars?: string[];
}

interface Migration {
  output: string;
  requests: number;
  differences?: { request: TypedRequest; what: string; was: string; now: string; at?: Position }[];
  review?: string[];
  sampled?: string[];
  remarks?: string[];
  features?: string[];
  assumptions?: string[];
  findings?: Diagnostic[];
}

/** A key with its value, or text without a key, as outline.js finds it. Places are offsets in the text. */
interface Field {
  /** As it is written, with its colon. It is empty if there is none. */
  key: string;
  /** The key in lower case, without punctuation. */
  name: string;
  /** The value as it is written on the key's line, unless it is in brackets. */
  scalar: string;
  bracket?: 'open' | 'closed';
  start: number;
  valueStart: number;
  /** Where the value ends, with all that is below it. */
  end: number;
  /** The indentation of its line, including the dashes of a list. */
  column: number;
  parent?: Field;
  /** The nearest ancestor that has a key. */
  owner?: Field;
  children: Field[];
  /** The field that is written next in the same document. */
  next?: Field;
  mapping: Mapping;
  /** Whether it is inside a block scalar. */
  isInText: boolean;
}

/** The fields of one object by name. It is ambiguous if some of them may belong to the object beside it. */
interface Mapping { fields: Map<string, Field>; column: number; isAmbiguous: boolean }

/** Comments that follow each other, and the fields that they come after and before. */
interface Comments { after?: Field; before?: Field; lines: { start: number; end: number; column: number }[] }

/** Text that a link leaves out. It is certain if it is known to be a Secret's value or a private key. */
interface Cut { start: number; end: number; replacement: string; isCertain: boolean }

interface LineRange { first: number; last: number }

/** The content of an element. Strings become text, and falsy values are skipped. */
type Child = Node | string | false | undefined;

/** What a click in a result asks the page to do, with its argument. */
interface Actions { reveal: Position; request: TypedRequest; copy: string }

// Globals from wasm_exec.js, the engine, and browsers that have Trusted Types.
declare class Go {
  importObject: WebAssembly.Imports;
  run(instance: WebAssembly.Instance): Promise<void>;
}
declare function readdressAnswer(query: string): string | undefined;
declare var trustedTypes: { createPolicy<T>(name: string, rules: T): T } | undefined;
