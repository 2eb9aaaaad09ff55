// The entry point: signs in, and then shows the view that the address selects.

import { h, render } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ActivityView } from "./activity.js";
import { ApiError, UNAUTHENTICATED_EVENT, call, isTokenRequired, token } from "./api.js";
import { ClusterView } from "./cluster.js";
import { DataView } from "./data.js";
import { a, button, div, header, icon, img, main, nav, span } from "./dom.js";
import { plural } from "./format.js";
import { href, usePath, usePrefersDark } from "./hooks.js";
import { HostView } from "./host.js";
import { KeysView } from "./keys.js";
import { Overview } from "./overview.js";
import { ServicesView } from "./services.js";
import { SignIn, unavailable } from "./sign-in.js";
import { healthOf, useStatus } from "./status.js";
import { badge, chip, loading, notice } from "./widgets.js";

/** @typedef {import("./api.js").Session} Session */

const THEME_KEY = "verdigris.theme";

/** The node's internal name for the user of `api.authorization.bearer-token`. */
const ADMIN_TOKEN_USER = "bearer-token";

const VIEWS = /** @type {const} */ ([
  ["overview", "Overview"],
  ["cluster", "Cluster"],
  ["services", "Services"],
  ["keys", "Keys"],
  ["data", "Data"],
  ["activity", "Activity"],
]);

function App() {
  const [state, setState] = useState(/** @type {{ session?: Session, error?: ApiError, needsToken?: boolean }} */ ({}));
  const connect = async () => {
    try {
      const isRequired = await isTokenRequired();
      if (!isRequired) token.clear();
      setState(isRequired && !token.get() ? { needsToken: true } : { session: await call("session") });
    } catch (thrown) {
      const error = ApiError.from(thrown);
      const needsToken = error.status === 401 || error.status === 429;
      if (needsToken) token.clear();
      setState({ error, needsToken });
    }
  };
  useEffect(() => {
    const onRejected = () => {
      token.clear();
      setState({ needsToken: true, error: new ApiError(401, "") });
    };
    addEventListener(UNAUTHENTICATED_EVENT, onRejected);
    void connect();
    return () => removeEventListener(UNAUTHENTICATED_EVENT, onRejected);
  }, []);

  if (state.session) {
    const signOut = () => {
      token.clear();
      setState({ needsToken: true });
    };
    return h(Console, { session: state.session, signOut });
  }
  if (state.needsToken) return h(SignIn, { error: state.error, connect });
  return state.error ? unavailable(state.error, connect) : main("gate", div("card", loading()));
}

/** @param {{ session: Session, signOut: () => void }} props */
function Console({ session, signOut }) {
  const [first, ...path] = usePath();
  const views = VIEWS.filter(([name]) => session.has_discovery || (name !== "overview" && name !== "keys"));
  const [view, title] = views.find(([name]) => name === first) ?? views[0] ?? VIEWS[0];
  const status = useStatus();
  const [draft, setDraft] = useState("");
  useEffect(() => {
    document.title = `${title} · Verdigris`;
  }, [title]);

  const content = {
    overview: () => h(Overview, { status }),
    cluster: () =>
      path[0] ? h(HostView, { key: path[0], name: path[0], status }) : h(ClusterView, { status, session }),
    keys: () => h(KeysView, { prefix: path[0] ?? "", selected: path[1], mayWrite: session.may_write_keys }),
    services: () => h(ServicesView, { service: path[0] ?? "" }),
    data: () => h(DataView, { path, session, draft, setDraft }),
    activity: () => h(ActivityView, { session }),
  }[view]();
  const user = session.user === ADMIN_TOKEN_USER ? "Admin token" : session.user;
  return div(
    "",
    button({ class: "skip", onClick: () => document.querySelector("main")?.focus() }, "Skip to content"),
    header(
      "top",
      span("brand", img({ src: "icon.svg", alt: "" }), "Verdigris"),
      nav(
        { "aria-label": "Views" },
        views.map(([name, text]) =>
          a({ href: href(name), "aria-current": name === view ? "page" : undefined }, icon(name), text),
        ),
      ),
      div(
        "toolbar",
        status.error ? badge("critical", "Disconnected") : status.data && healthBadges(status.data),
        h(ThemeButton, {}),
        token.get() && [
          span({ class: "user", title: user }, user),
          session.user !== ADMIN_TOKEN_USER && chip(session.role),
          button(
            { class: "plain", "aria-label": "Sign out", title: `Sign out ${user}`, onClick: signOut },
            icon("exit"),
          ),
        ],
      ),
    ),
    main(
      { tabIndex: -1 },
      status.error &&
        status.data &&
        notice(
          "critical",
          span("", `${status.error.message} The page shows the last data that it received, and keeps trying.`),
        ),
      content,
    ),
  );
}

/** @param {import("./status.js").Status} status */
function healthBadges(status) {
  const [tone, health] = healthOf(status);
  return [
    badge(tone, `This node: ${health}`),
    status.down > 0 && span("hosts-down", badge("critical", `${plural(status.down, "host")} down`)),
  ];
}

/** Switches between the system's theme and the other one. */
function ThemeButton() {
  const prefersDark = usePrefersDark();
  const [chosen, setChosen] = useState(localStorage.getItem(THEME_KEY));
  const isDark = chosen ? chosen === "dark" : prefersDark;
  const other = isDark ? "light" : "dark";
  const onClick = () => {
    if (isDark === prefersDark) localStorage.setItem(THEME_KEY, other);
    else localStorage.removeItem(THEME_KEY);
    setChosen(applyTheme());
  };
  const name = `Switch to the ${other} theme`;
  return button({ class: "plain", "aria-label": name, title: name, onClick }, icon(isDark ? "sun" : "moon"));
}

function applyTheme() {
  const chosen = localStorage.getItem(THEME_KEY);
  document.documentElement.style.colorScheme = chosen ?? "";
  return chosen;
}

addEventListener("keydown", (event) => {
  const isTyping = event.target instanceof Element && event.target.matches("input, textarea, select");
  const search = [...document.querySelectorAll("input[type=search]")].at(-1);
  if (event.key === "/" && !isTyping && search instanceof HTMLElement) {
    event.preventDefault();
    search.focus();
  }
});

applyTheme();
render(h(App, {}), document.body);
