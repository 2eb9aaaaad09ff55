// The pages that appear instead of the console.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { token } from "./api.js";
import { button, code, div, form, h1, img, input, label, main, p, span } from "./dom.js";
import { capitalize } from "./format.js";
import { failure, notice } from "./widgets.js";

/** @typedef {import("./api.js").ApiError} ApiError */

/** @param {{ error: ApiError | undefined, connect: () => Promise<void> }} props */
export function SignIn({ error, connect }) {
  const [text, setText] = useState("");
  const [isBusy, setBusy] = useState(false);
  const field = useRef(/** @type {HTMLInputElement | null} */ (null));
  useLayoutEffect(() => {
    field.current?.focus();
    field.current?.select();
  }, [error]);

  /** @param {Event} event */
  const onSubmit = async (event) => {
    event.preventDefault();
    setBusy(true);
    token.set(text.trim());
    await connect();
    setBusy(false);
  };
  return main(
    "gate",
    form(
      { class: "card", onSubmit },
      img({ src: "icon.svg", alt: "" }),
      h1("", "Sign in to Verdigris"),
      p("muted", "This node requires an API token."),
      error &&
        notice(
          "critical",
          span(
            "",
            error.status === 401
              ? "The node does not accept this token. It may have been revoked."
              : capitalize(error.message),
          ),
        ),
      !isSecureContext &&
        notice("warning", span("", "This connection is not encrypted, so others on the network can read the token.")),
      label(
        "",
        "Token",
        input({
          ref: field,
          type: "password",
          required: true,
          pattern: "\\s*[!-~][ -~]*\\s*",
          title: "A token consists of ASCII characters.",
          autocomplete: "current-password",
          value: text,
          onInput: (event) => setText(event.currentTarget.value),
        }),
      ),
      button({ class: "primary", disabled: isBusy }, isBusy ? "Signing in…" : "Sign in"),
      p(
        "muted small",
        "The token is kept until you close this tab. To create one, run this on any node:",
        code("command", "verdigris user add NAME --role read"),
      ),
    ),
  );
}

/**
 * @param {ApiError} error
 * @param {() => void} retry
 */
export function unavailable(error, retry) {
  return main(
    "gate",
    div(
      "card",
      failure(error),
      error.status === 403 &&
        p(
          "muted small",
          "A node that requires no token trusts a page only at its IP address or at localhost. Open the console there, or list this origin.",
        ),
      button({ class: "primary", onClick: retry }, "Try again"),
    ),
  );
}
