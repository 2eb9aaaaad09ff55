export interface HttpRequest {
    url: string;
    method: "GET" | "POST";
    headers: Record<string, string>;
    body: string | undefined;
    signal: AbortSignal;
}

export interface HttpResponse {
    status: number;
    header(name: string): string | undefined;
    /** Returns the next part of the body, or undefined at its end. */
    read(): Promise<Uint8Array | undefined>;
}

/** Sends one HTTP request, without following redirects. */
export interface Transport {
    /** Whether `send` throws `ConnectError` if it cannot connect. */
    reportsConnectErrors: boolean;
    /** Whether a probe is sent at once, however many requests to the node are in progress. */
    canProbeMeanwhile(node: string): boolean;
    send(request: HttpRequest): Promise<HttpResponse>;
}

/** No connection was established, so the request has certainly not run. */
export class ConnectError extends Error {}

export const fetchTransport: Transport = {
    reportsConnectErrors: false,
    // Without TLS, a browser uses at most six connections.
    canProbeMeanwhile: (node) => node.startsWith("https:"),
    async send({ url, ...request }: HttpRequest): Promise<HttpResponse> {
        const response = await fetch(url, {
            ...request,
            redirect: "manual",
            cache: "no-store",
        });
        const reader = response.body?.getReader();
        return {
            status: response.status,
            header: (name) => response.headers.get(name) ?? undefined,
            read: async () => (await reader?.read())?.value,
        };
    },
};
