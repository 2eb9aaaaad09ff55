import {
    ConnectionFailedError,
    responseError,
    type WireError,
} from "./errors.js";
import type { HttpRequest, HttpResponse, Transport } from "./transport.js";
import type { WireValue } from "./values.js";

const ERROR_LENGTH_MAX = 64 * 1024;
/** The longest delay that `setTimeout` supports. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** One line of a streamed response. A heartbeat has no field. */
export interface Line {
    columns?: string[];
    row?: [id: number, values: WireValue[]];
    eoq?: { change_id?: number };
    change?: [
        kind: "insert" | "update" | "delete",
        id: number,
        WireValue[],
        changeId: number,
    ];
    error?: WireError;
}

/** One request and its response. It fails if the node is silent for too long. */
export class Exchange {
    readonly node: string;
    readonly #silenceMs: number;
    readonly #signal: AbortSignal | undefined;
    readonly #controller = new AbortController();
    readonly #decoder = new TextDecoder();
    readonly #abort = (): void => this.#controller.abort();
    #response: HttpResponse | undefined;
    #ended = false;

    constructor(
        node: string,
        silenceMs: number,
        signal: AbortSignal | undefined,
    ) {
        signal?.throwIfAborted();
        signal?.addEventListener("abort", this.#abort);
        this.node = node;
        this.#silenceMs = Math.min(silenceMs, TIMER_MS_MAX);
        this.#signal = signal;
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
        const status = this.#response?.status ?? 0;
        if (status !== 200) {
            throw responseError(
                this.node,
                status,
                await this.#text(ERROR_LENGTH_MAX),
            );
        }
    }

    async json<T>(): Promise<T> {
        return this.#parse(await this.#text(Number.POSITIVE_INFINITY));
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

    async #text(lengthMax: number): Promise<string> {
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
        return bytes && this.#decoder.decode(bytes, { stream: true });
    }

    #parse<T>(text: string): T {
        try {
            return JSON.parse(text);
        } catch (cause) {
            throw new ConnectionFailedError(this.node, cause);
        }
    }

    /** The timer runs only while waiting for the node, so a slow consumer does not trigger it. */
    async #guard<T>(pending: Promise<T>): Promise<T> {
        const timer = setTimeout(this.#abort, this.#silenceMs);
        try {
            return await pending;
        } catch (cause) {
            const timedOut = this.#controller.signal.aborted;
            this.close();
            this.#signal?.throwIfAborted();
            const reason = timedOut
                ? `no response for ${this.#silenceMs} ms`
                : cause;
            throw new ConnectionFailedError(this.node, reason);
        } finally {
            clearTimeout(timer);
        }
    }
}

/** Waits, and rejects with the signal's reason if it is aborted. */
export async function sleep(
    ms: number,
    signal: AbortSignal | undefined,
): Promise<void> {
    signal?.throwIfAborted();
    await new Promise<void>((resolve) => {
        const wake = (): void => {
            clearTimeout(timer);
            signal?.removeEventListener("abort", wake);
            resolve();
        };
        const timer = setTimeout(wake, ms);
        signal?.addEventListener("abort", wake);
    });
    signal?.throwIfAborted();
}
