// State that follows the browser or the node. A hidden tab sends no requests.

import { useEffect, useState } from "preact/hooks";
import { ApiError, call } from "./api.js";

/**
 * @template T
 * @param {EventTarget} target
 * @param {string} event
 * @param {() => T} read
 */
function useBrowserState(target, event, read) {
  const [value, setValue] = useState(read);
  useEffect(() => {
    const update = () => setValue(read());
    update();
    target.addEventListener(event, update);
    return () => target.removeEventListener(event, update);
  }, [target, event, read]);
  return value;
}

const isVisible = () => !document.hidden;
const darkScheme = matchMedia("(prefers-color-scheme: dark)");
const prefersDark = () => darkScheme.matches;
const hash = () => location.hash;

export function usePrefersDark() {
  return useBrowserState(darkScheme, "change", prefersDark);
}

export function useVisible() {
  return useBrowserState(document, "visibilitychange", isVisible);
}

/** Returns the segments of the address after `#/`. */
export function usePath() {
  const segments = useBrowserState(window, "hashchange", hash).split("/").slice(1);
  try {
    return segments.map(decodeURIComponent);
  } catch {
    return [];
  }
}

/** @param {string[]} segments */
export function href(...segments) {
  return `#/${segments.map(encodeURIComponent).join("/")}`;
}

/**
 * The latest response of a route. After a failure, `data` keeps the last one that succeeded.
 * @template T
 * @typedef {{ data?: T, error?: ApiError, refresh: () => void }} Polled
 */

/**
 * Calls a route, and again `pauseMs` after each response.
 * @template T
 * @param {string} route must not change
 * @param {number} pauseMs
 * @returns {Polled<T>}
 */
export function usePolled(route, pauseMs) {
  const [state, setState] = useState(/** @type {{ data?: T, error?: ApiError }} */ ({}));
  const [round, setRound] = useState(0);
  const isActive = useVisible();
  useEffect(() => {
    let isCurrent = isActive;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let timer;
    const poll = async () => {
      const next = await call(route).then(
        (data) => ({ data: /** @type {T} */ (data), error: undefined }),
        (thrown) => ({ error: ApiError.from(thrown) }),
      );
      if (!isCurrent) return;
      setState((previous) => ({ ...previous, ...next }));
      timer = setTimeout(poll, pauseMs);
    };
    if (isActive) void poll();
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [route, pauseMs, isActive, round]);
  return { ...state, refresh: () => setRound((previous) => previous + 1) };
}
