// Shows, changes, creates or deletes one key.

import { useMemo, useState } from "preact/hooks";
import { ApiError, write } from "./api.js";
import { button, div, input, label, p, span, textarea } from "./dom.js";
import { bytes, capitalize, display, literal } from "./format.js";
import { href } from "./hooks.js";
import { existingRows, useQuery } from "./rows.js";
import { card, empty, notice, pending } from "./widgets.js";

/** The limits of the Consul API. */
const KEY_CHARS_MAX = 1024;
const VALUE_BYTES_MAX = 512 * 1024;

const WRITE_TIMEOUT_MS = 60_000;

/** @param {{ name: string, prefix: string, mayWrite: boolean }} props `name` is empty for a new key, and must not change */
export function KeyEditor({ name, prefix, mayWrite }) {
  const where = `FROM discovery_kv WHERE key = ${literal(name)}`;
  const { result, error } = useQuery(
    useMemo(() => ({ sql: `SELECT hex(value) ${where}`, isLive: true, rowsMax: 2 }), [where]),
  );
  const [row] = existingRows(result);
  const hex = row ? display(row.values[0]) : "";
  const stored = useMemo(() => decode(hex), [hex]);
  const [key, setKey] = useState(name || prefix);
  const [draft, setDraft] = useState(/** @type {{ text: string, base: string } | null} */ (null));
  const [step, setStep] = useState(/** @type {"editing" | "confirming" | "writing" | "saved"} */ ("editing"));
  const [problem, setProblem] = useState("");
  const title = name || "New key";
  if (!result) return card(title, null, pending(error));
  if (name && !row && !draft) return card(title, null, empty("search", "The key does not exist"));

  /** @type {(sql: string, next: string) => Promise<void>} */
  const run = async (sql, next) => {
    setStep("writing");
    setProblem("");
    try {
      await write(sql, AbortSignal.timeout(WRITE_TIMEOUT_MS));
      setDraft(null);
      setStep("saved");
      location.assign(next);
    } catch (thrown) {
      const { message } = ApiError.from(thrown);
      setProblem(message.includes("UNIQUE") ? "The key already exists." : capitalize(message));
      setStep("editing");
    }
  };
  const text = draft?.text ?? stored ?? hex;
  const save = () => {
    if (new TextEncoder().encode(text).length > VALUE_BYTES_MAX)
      return setProblem(`A value can have at most ${bytes(VALUE_BYTES_MAX)}.`);
    const insert = `INSERT INTO discovery_kv (key, value) VALUES (${literal(key)}, CAST(${literal(text)} AS BLOB))`;
    void run(
      name ? `${insert} ON CONFLICT (key) DO UPDATE SET value = excluded.value` : insert,
      href("keys", prefix, key),
    );
  };
  // A text area would replace carriage returns.
  const isEditable = stored !== null && !stored.includes("\r");
  const actions = [
    name && button({ disabled: step === "writing", onClick: () => setStep("confirming") }, "Delete"),
    button({ class: "primary", disabled: step === "writing" || !key || (!!name && !draft), onClick: save }, "Save"),
  ];
  return card(
    title,
    mayWrite && actions,
    div(
      "stack padded key-editor",
      problem && notice("critical", span("", problem)),
      step === "saved" && !draft && notice("good", span("", "Saved.")),
      step !== "writing" &&
        draft &&
        draft.base !== hex &&
        notice("warning", span("", "The key has changed since you began to edit it. Saving overwrites that change.")),
      step === "confirming" &&
        notice(
          "warning",
          span("", "This deletes the key on all nodes."),
          button({ onClick: () => setStep("editing") }, "Cancel"),
          button({ class: "danger", onClick: () => run(`DELETE ${where}`, href("keys", prefix)) }, "Delete the key"),
        ),
      !name &&
        label(
          "",
          "Key",
          input({
            value: key,
            maxLength: KEY_CHARS_MAX,
            onInput: (event) => setKey(event.currentTarget.value.replace(/^\//, "")),
          }),
        ),
      label(
        "",
        stored === null ? "Value in hexadecimal" : "Value",
        textarea({
          value: text,
          rows: 16,
          spellcheck: false,
          readOnly: !mayWrite || !isEditable || step === "writing",
          onInput: (event) => setDraft({ text: event.currentTarget.value, base: draft?.base ?? hex }),
        }),
      ),
      mayWrite &&
        !isEditable &&
        p("small muted", "The value is binary or has carriage returns. Change it with verdigris kv put."),
    ),
  );
}

/**
 * Returns null unless the bytes are text in UTF-8.
 * @param {string} hex
 */
function decode(hex) {
  const value = Uint8Array.from(hex.match(/../g) ?? [], (pair) => parseInt(pair, 16));
  try {
    return value.includes(0) ? null : new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(value);
  } catch {
    return null;
  }
}
