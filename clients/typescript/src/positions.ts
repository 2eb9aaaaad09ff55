/** The number of tokens that a node accepts in one request. */
const ORIGINS_MAX = 64;
const TOKEN = /^([\w~-]+)\.(\d{1,19})$/;

/**
 * The position tokens of the writes that a client's requests wait for. It keeps the latest token of
 * each origin, and drops the origin that was written to least recently when there are more than 64.
 */
export class Positions {
    readonly #latest = new Map<string, bigint>();

    /** Adds the tokens that `toString` returned, in this or another process. */
    add(tokens: string): void {
        for (const [origin, count] of parse(tokens)) {
            const known = this.#latest.get(origin);
            this.#latest.delete(origin);
            this.#latest.set(
                origin,
                known !== undefined && known > count ? known : count,
            );
        }
        for (const origin of [...this.#latest.keys()].slice(0, -ORIGINS_MAX)) {
            this.#latest.delete(origin);
        }
    }

    /** Whether these positions cover all writes in `tokens`. */
    includes(tokens: string): boolean {
        return parse(tokens).every(
            ([origin, count]) => (this.#latest.get(origin) ?? -1n) >= count,
        );
    }

    /** Stops waiting for earlier writes, for example because their node is gone. */
    clear(): void {
        this.#latest.clear();
    }

    /** Returns the tokens, separated by commas. */
    toString(): string {
        return Array.from(
            this.#latest,
            ([origin, count]) => `${origin}.${count}`,
        ).join(",");
    }
}

function parse(tokens: string): (readonly [origin: string, count: bigint])[] {
    return (tokens.trim() ? tokens.split(",") : []).map((token) => {
        const [, origin, count] = TOKEN.exec(token.trim()) ?? [];
        if (origin === undefined || count === undefined) {
            throw new TypeError(
                `"${token}" is not a position token of the form ORIGIN.N`,
            );
        }
        return [origin, BigInt(count)] as const;
    });
}
