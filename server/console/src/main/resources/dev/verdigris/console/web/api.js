// Requests to the node that served the page. URLs are relative, so a proxy may add a prefix.

/**
 * An SQL value in the API's lossless form.
 * @typedef {null | number | string | { $int: string } | { $real: string } | { $blob: string }} Value
 */
/** @typedef {string | { code: string, message: string }} ErrorBody */
/**
 * One line of a query result or subscription.
 * @typedef {object} Line
 * @property {string[]} [columns]
 * @property {[id: number, values: Value[], sortKey?: string]} [row]
 * @property {{ time: number }} [eoq]
 * @property {["insert" | "update" | "delete", number, Value[], number, string?]} [change]
 * @property {{ change_id: number }} [eob] ends a batch of whole transactions
 * @property {ErrorBody} [error]
 */
/** @typedef {{ user: string, role: "read" | "write" | "admin", version: string, has_discovery: boolean, may_write_keys: boolean }} Session */
/** @typedef {{ rows_affected: number, time: number, columns?: string[], rows?: Value[][], notices?: string[] }} WriteResult */

const TOKEN_KEY = "verdigris.token";
const REQUEST_TIMEOUT_MS = 15_000;
const HEARTBEAT_SECONDS = 10;

/** The status of an {@link ApiError} if the node did not respond. */
export const UNREACHABLE = 0;

/** Dispatched on `window` when the node rejects the token. */
export const UNAUTHENTICATED_EVENT = "verdigris:unauthenticated";

export class ApiError extends Error {
  /**
   * @param {number} status the HTTP status, which is 200 for an error at the end of a stream
   * @param {string} message
   */
  constructor(status, message) {
    super(message);
    this.status = status;
  }

  /** @param {unknown} thrown */
  static from(thrown) {
    return thrown instanceof ApiError
      ? thrown
      : new ApiError(UNREACHABLE, "The node does not respond. Check that it is running and that you can reach it.");
  }
}

/** The token lasts as long as the tab. Unlike a cookie, it is never sent on another site's behalf. */
export const token = {
  get: () => sessionStorage.getItem(TOKEN_KEY),
  /** @param {string} value */
  set: (value) => sessionStorage.setItem(TOKEN_KEY, value),
  clear: () => sessionStorage.removeItem(TOKEN_KEY),
};

/** @returns {Promise<boolean>} */
export async function isTokenRequired() {
  const response = await fetch("api/access", { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
  if (!response.ok) throw await errorOf(response);
  return (await response.json()).token_required;
}

/**
 * Calls one of the console's own routes.
 * @template T
 * @param {string} route with its query string
 * @returns {Promise<T>}
 */
export async function call(route) {
  return (await post(`api/${route}`, {}, AbortSignal.timeout(REQUEST_TIMEOUT_MS))).json();
}

/**
 * Runs one statement as a transaction.
 * @param {string} sql
 * @param {AbortSignal} signal
 * @returns {Promise<WriteResult>}
 */
export async function write(sql, signal) {
  const response = await post("../v1/transactions?values=lossless", [sql], signal);
  const { results, notices } = parse(await response.text());
  return { ...results[0], notices };
}

/**
 * Yields the lines of a query or subscription. Ending the iteration closes the connection.
 * @param {string} sql
 * @param {boolean} isLive
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<Line>}
 */
export async function* stream(sql, isLive, signal) {
  const url = isLive
    ? `../v1/subscriptions?values=lossless&batches=true&heartbeat=${HEARTBEAT_SECONDS}`
    : "../v1/queries?values=lossless";
  const { body } = await post(url, sql, signal);
  if (!body) return;
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  const close = () => reader.cancel().catch(() => {}); // Fails if the connection is already broken.
  let unfinished = "";
  try {
    for (;;) {
      const silence = isLive ? setTimeout(close, 3 * HEARTBEAT_SECONDS * 1000) : undefined;
      const { value, done } = await reader.read().finally(() => clearTimeout(silence));
      if (done) return;
      const texts = value.split("\n");
      texts[0] = unfinished + texts[0];
      unfinished = texts.pop() ?? "";
      for (const text of texts.filter((each) => each.trim())) {
        /** @type {Line} */
        const line = parse(text);
        if (line.error) throw new ApiError(200, messageOf(line.error));
        yield line;
      }
    }
  } finally {
    void close();
  }
}

/**
 * Parses JSON. Where the browser reveals the source text, a REAL such as 1.0 stays distinct from 1.
 * @param {string} text
 */
function parse(text) {
  /** @type {(this: unknown, key: string, value: unknown, context?: { source?: string }) => unknown} */
  const keepReal = function (_key, value, context) {
    return Array.isArray(this) && Number.isInteger(value) && context?.source?.includes(".")
      ? { $real: context.source }
      : value;
  };
  return /\.0[,\]]/.test(text) ? JSON.parse(text, keepReal) : JSON.parse(text);
}

/**
 * @param {string} url
 * @param {unknown} body
 * @param {AbortSignal} signal
 */
async function post(url, body, signal) {
  const headers = new Headers({ "content-type": "application/json", "verdigris-errors": "structured" });
  const secret = token.get();
  if (secret) headers.set("authorization", `Bearer ${secret}`);
  const response = await fetch(url, { method: "POST", headers, body: JSON.stringify(body), signal });
  if (response.status === 401) dispatchEvent(new Event(UNAUTHENTICATED_EVENT));
  if (!response.ok) throw await errorOf(response);
  return response;
}

/** @param {Response} response */
async function errorOf(response) {
  const text = await response.text();
  const isJson = response.headers.get("content-type")?.startsWith("application/json");
  const message = isJson ? messageOf(JSON.parse(text).error ?? text) : text;
  return new ApiError(response.status, message || `The node responded with status ${response.status}.`);
}

/** @param {ErrorBody} error */
function messageOf(error) {
  return typeof error === "string" ? error : error.message;
}
