// The SQL editor.

import { h } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { ApiError, UNREACHABLE, write } from "./api.js";
import { button, div, pre, span, textarea } from "./dom.js";
import { duration, plural } from "./format.js";
import { ROWS_MAX, results, summary } from "./results.js";
import { useQuery } from "./rows.js";
import { highlight } from "./sql.js";
import { card, empty, failure, loading, notice, toggle } from "./widgets.js";

/** @typedef {import("./rows.js").Query} Query */
/** @typedef {import("./api.js").Session} Session */

/** @param {{ session: Session, draft: string, setDraft: (sql: string) => void, onWritten: () => void }} props */
export function Editor({ session, draft, setDraft, onWritten }) {
  const [isLive, setLive] = useState(false);
  const [query, setQuery] = useState(/** @type {Query | null} */ (null));
  const state = useQuery(query);
  const isRunning = query && !state.result && !state.error;
  const run = (live = isLive) => setQuery(draft.trim() ? { sql: draft, isLive: live, rowsMax: ROWS_MAX } : null);

  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      run();
    }
  };
  /** @param {boolean} live */
  const switchMode = (live) => {
    setLive(live);
    if (state.result) run(live);
  };
  const output = () => {
    if (!query)
      return empty(
        "editor",
        "Run a statement",
        "Its rows appear here. In live mode they follow the writes of all nodes, and changes are highlighted.",
      );
    if (state.result) return results(state.result, query.isLive);
    if (!state.error) return loading();
    if (query.isLive && state.error.message === "unsupported statement") {
      return sqlFailure(new ApiError(400, "Live mode needs a SELECT. Turn it off to run other statements."));
    }
    // Every statement is first sent as a query, so none changes data without confirmation.
    return state.error.message.includes("not readonly")
      ? h(Write, { sql: query.sql, session, onWritten })
      : sqlFailure(state.error);
  };
  return div(
    "stack",
    card(
      "SQL editor",
      [
        span("muted small", "Ctrl+Enter runs"),
        toggle("Live", isLive, switchMode),
        isRunning
          ? button({ onClick: () => setQuery(null) }, "Stop")
          : button({ class: "primary", disabled: !draft.trim(), onClick: () => run() }, "Run"),
      ],
      div(
        "editor",
        pre({ "aria-hidden": true }, highlight(draft), "\n"),
        textarea({
          "aria-label": "SQL",
          placeholder: "SELECT name FROM sqlite_schema",
          spellcheck: false,
          autocapitalize: "off",
          value: draft,
          onInput: (event) => setDraft(event.currentTarget.value),
          onKeyDown,
        }),
      ),
    ),
    card("Result", summary(state, !!query?.isLive), output()),
  );
}

/** @param {ApiError} error */
export function sqlFailure(error) {
  return error.status === UNREACHABLE || error.status === 403
    ? failure(error)
    : div("padded", notice("critical", pre("", error.message)));
}

/**
 * Asks for confirmation, and then runs a statement that writes.
 * @param {{ sql: string, session: Session, onWritten: () => void }} props
 */
function Write({ sql, session, onWritten }) {
  const [{ isRunning, result, error }, setState] = useState(
    /** @type {{ isRunning?: boolean, result?: import("./api.js").WriteResult, error?: ApiError }} */ ({}),
  );
  const controller = useRef(new AbortController());
  useEffect(() => () => controller.current.abort(), []);
  const confirm = async () => {
    setState({ isRunning: true });
    try {
      setState({ result: await write(sql, controller.current.signal) });
      onWritten();
    } catch (thrown) {
      const unknown = "The connection was lost. The statement may have been committed; check before you repeat it.";
      setState({ error: thrown instanceof ApiError ? thrown : new ApiError(UNREACHABLE, unknown) });
    }
  };
  if (session.role === "read")
    return failure(new ApiError(403, `This statement writes, and ${session.user} has the role read.`));
  if (isRunning) return loading();
  if (error) return sqlFailure(error);
  if (!result) {
    const action = button({ class: "primary", onClick: confirm }, "Run as a transaction");
    return div(
      "padded",
      notice(
        "warning",
        span("", "This statement writes. Changes to replicated tables reach all nodes and cannot be undone."),
        action,
      ),
    );
  }
  // After other statements, SQLite repeats the previous count.
  const changed = /^\s*(insert|update|delete|replace|with)\b/i.test(sql)
    ? ` ${plural(result.rows_affected, "row")} changed.`
    : "";
  const rows = result.rows?.map((values, id) => ({ id, values })) ?? [];
  return div(
    "",
    div(
      "padded stack",
      notice("good", span("", `Committed in ${duration(result.time * 1000)}.${changed}`)),
      result.notices?.map((text) => notice("warning", span("", text))),
    ),
    rows.length > 0 && results({ columns: result.columns ?? [], rows }, false),
  );
}
