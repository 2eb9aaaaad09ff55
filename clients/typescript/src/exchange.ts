import {
    ConnectionFailedError,
    responseError,
    type WireError,
} from "./errors.js";
import type { HttpRequest, HttpResponse, Transport } from "./transport.js";
import type { WireValue } from "./values.js";

const ERROR_LENGTH_MAX = 64 * 1024;
/** The longest delay that `setTimeout` supports. */
export const TIMER_MS_MAX = 2 ** 31 - 1;
/** How long the client waits for a node beyond the request's time limit. */
export const GRACE_MS = 5000;
/** How long a probe's result is valid, and how long a request waits before its node is probed. */
export const PROBE_INTERVAL_MS = 1000;

/** A request that is not yet addressed to a node. */
export interface Call {
    path: string;
    query?: Record<string, string | number | undefined>;
    /** JSON to POST. Without it, the method is GET. */
    body?: string;
    /** Set for every transaction. */
    idempotencyKey?: string;
    /** Whether the node should first apply the client's earlier writes. */
    afterWrites?: boolean;
    /** The time limit on the node, in seconds. */
    timeout: number;
    silenceMs: number;
    /** Whether the body has heartbeats, so that waiting for it needs no probes. */
    hasHeartbeats?: boolean;
    signal: AbortSignal | undefined;
}

/** One line of a streamed response. A heartbeat has no field. */
export interface Line {
    columns?: string[];
    row?: [id: number, values: WireValue[], sortKey?: string];
    eoq?: { change_id?: number };
    change?: [
        kind: "insert" | "update" | "delete",
        id: number,
        WireValue[],
        changeId: number,
        sortKey?: string,
    ];
    eob?: object;
    error?: WireError;
}

/** One request and its response. It fails if the node is frozen, or silent for too long. */
export class Exchange {
    readonly node: string;
    readonly #silenceMs: number;
    readonly #signal: AbortSignal | undefined;
    readonly #isFrozen: () => Promise<boolean | undefined>;
    readonly #controller = new AbortController();
    readonly #decoder = new TextDecoder();
    readonly #abort = (): void => this.#controller.abort();
    #response: HttpResponse | undefined;
    #ended = false;
    #receivedAt = performance.now();

    constructor(
        node: string,
        { silenceMs, signal, hasHeartbeats }: Call,
        isFrozen?: () => Promise<boolean>,
    ) {
        signal?.throwIfAborted();
        signal?.addEventListener("abort", this.#abort);
        this.node = node;
        this.#silenceMs = Math.min(silenceMs, TIMER_MS_MAX);
        this.#signal = signal;
        this.#isFrozen = async () =>
            !(hasHeartbeats && this.#response) && isFrozen?.();
    }

    get status(): number {
        return this.#response?.status ?? 0;
    }

    get isOpen(): boolean {
        return !this.#ended && !this.#controller.signal.aborted;
    }

    /** Whether the node has been silent for half of the limit, and so has missed a heartbeat. */
    get isOverdue(): boolean {
        return performance.now() - this.#receivedAt > this.#silenceMs / 2;
    }

    /** Sends the request. If this succeeds, the caller must read the body or call `close`. */
    async send(
        transport: Transport,
        request: Omit<HttpRequest, "signal">,
    ): Promise<HttpResponse> {
        const signal = this.#controller.signal;
        this.#response = await this.#guard(
            transport.send({ ...request, signal }),
        );
        return this.#response;
    }

    header(name: string): string | undefined {
        return this.#response?.header(name);
    }

    /** Throws the error that a response with another status than 200 describes. */
    async checkStatus(): Promise<void> {
        if (this.status !== 200) {
            throw responseError(this.node, this.status, await this.text());
        }
    }

    async json<T>(): Promise<T> {
        return this.#parse(await this.text(Number.POSITIVE_INFINITY));
    }

    async *lines(): AsyncGenerator<Line, void> {
        try {
            let partial = "";
            for (
                let text = await this.#read();
                text !== undefined;
                text = await this.#read()
            ) {
                const lines = text.split("\n");
                lines[0] = partial + lines[0];
                partial = lines.pop() ?? "";
                for (const line of lines) {
                    this.#signal?.throwIfAborted();
                    yield line.trim() ? this.#parse<Line>(line) : {};
                }
            }
        } finally {
            this.close();
        }
    }

    close(): void {
        this.#signal?.removeEventListener("abort", this.#abort);
        if (!this.#ended) {
            this.#abort();
        }
    }

    async text(lengthMax = ERROR_LENGTH_MAX): Promise<string> {
        let body = "";
        while (!this.#ended && body.length < lengthMax) {
            body += (await this.#read()) ?? "";
        }
        this.close();
        return body;
    }

    async #read(): Promise<string | undefined> {
        const bytes =
            this.#response && (await this.#guard(this.#response.read()));
        this.#ended = bytes === undefined;
        this.#receivedAt = performance.now();
        return bytes && this.#decoder.decode(bytes, { stream: true });
    }

    #parse<T>(text: string): T {
        try {
            return JSON.parse(text);
        } catch (cause) {
            throw new ConnectionFailedError(this.node, cause);
        }
    }

    /** The timers run only while waiting for the node, so a slow consumer does not trigger them. */
    async #guard<T>(pending: Promise<T>): Promise<T> {
        const start = performance.now();
        let isPending = true;
        const timer = setTimeout(this.#abort, this.#silenceMs);
        const watch = setInterval(async () => {
            if ((await this.#isFrozen()) && isPending) {
                this.#abort();
            }
        }, PROBE_INTERVAL_MS);
        try {
            return await pending;
        } catch (cause) {
            const timedOut = this.#controller.signal.aborted;
            this.close();
            this.#signal?.throwIfAborted();
            const reason = timedOut
                ? `no response for ${Math.round(performance.now() - start)} ms`
                : cause;
            throw new ConnectionFailedError(this.node, reason);
        } finally {
            isPending = false;
            clearTimeout(timer);
            clearInterval(watch);
        }
    }
}

/** Waits, and rejects with the signal's reason if it is aborted. */
export async function sleep(
    ms: number,
    signal: AbortSignal | undefined,
): Promise<void> {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const elapsed = new Promise((resolve) => {
        timer = setTimeout(resolve, ms);
    });
    await abortable(elapsed, signal).finally(() => clearTimeout(timer));
}

/** Stops waiting for `pending`, and rejects with the signal's reason, if that is aborted. */
export async function abortable<T>(
    pending: Promise<T>,
    signal: AbortSignal | undefined,
): Promise<T> {
    signal?.throwIfAborted();
    return await new Promise((resolve, reject) => {
        const abort = (): void => reject(signal?.reason);
        signal?.addEventListener("abort", abort, { once: true });
        pending
            .then(resolve, reject)
            .finally(() => signal?.removeEventListener("abort", abort));
    });
}
