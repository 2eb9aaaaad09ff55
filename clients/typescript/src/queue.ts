import { VerdigrisError } from "./errors.js";
import { abortable, TIMER_MS_MAX } from "./exchange.js";

/** The requests of one route that may await a response. A node accepts 128 from all clients. */
const RUNNING_MAX = 64;
const WAITING_MAX = 10_000;

/** Holds back the requests of a burst, and starts them in order. */
export class Queue {
    readonly #waiting = new Set<() => void>();
    #running = 0;

    async run<T>(
        waitSeconds: number,
        signal: AbortSignal | undefined,
        task: () => Promise<T>,
    ): Promise<T> {
        if (this.#running < RUNNING_MAX) {
            this.#running++;
        } else {
            await this.#wait(waitSeconds, signal);
        }
        try {
            return await task();
        } finally {
            this.#leave();
        }
    }

    async #wait(seconds: number, signal?: AbortSignal): Promise<void> {
        if (this.#waiting.size === WAITING_MAX) {
            throw queueFull(`${WAITING_MAX} requests are already waiting`);
        }
        let start = (): void => {};
        let timer: ReturnType<typeof setTimeout> | undefined;
        const turn = new Promise<void>((resolve, reject) => {
            const message = `the request has waited ${seconds} s for earlier ones`;
            start = resolve;
            timer = setTimeout(
                () => reject(queueFull(message)),
                Math.min(seconds * 1000, TIMER_MS_MAX),
            );
        });
        this.#waiting.add(start);
        try {
            await abortable(turn, signal);
        } catch (error) {
            if (!this.#waiting.delete(start)) {
                this.#leave(); // Its turn came at the same time.
            }
            throw error;
        } finally {
            clearTimeout(timer);
        }
    }

    #leave(): void {
        const [next] = this.#waiting;
        if (next) {
            this.#waiting.delete(next);
            next();
        } else {
            this.#running--;
        }
    }
}

function queueFull(message: string): VerdigrisError {
    return new VerdigrisError("queue_full", message, { node: "" });
}
