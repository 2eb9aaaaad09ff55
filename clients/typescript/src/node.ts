// The entry point for Node.js, whose `fetch` can neither trust a private CA nor report whether a
// request was sent.
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { type ClientOptions, Client as FetchClient } from "./client.js";
import {
    ConnectError,
    type HttpRequest,
    type HttpResponse,
    type Transport,
} from "./transport.js";

export * from "./index.js";

const CONNECT_MS_MAX = 5000;

/** A client for the nodes of one cluster. It needs no closing. */
export class Client extends FetchClient {
    protected override createTransport({ caFile }: ClientOptions): Transport {
        const ca = caFile === undefined ? undefined : readCertificates(caFile);
        return {
            reportsConnectErrors: true,
            canProbeMeanwhile: () => true,
            send: (request) => send(request, ca),
        };
    }
}

/** Validates the file, because Node.js silently ignores a CA that it cannot parse. */
function readCertificates(file: string): string {
    const pem = readFileSync(file, "utf8").replace(/^\uFEFF/, "");
    try {
        new X509Certificate(pem);
    } catch (cause) {
        throw new TypeError(
            `the CA file ${file} must contain PEM certificates in UTF-8`,
            { cause },
        );
    }
    return pem;
}

function send(
    { url, body, signal, ...options }: HttpRequest,
    ca?: string,
): Promise<HttpResponse> {
    return new Promise((resolve, reject) => {
        const secure = url.startsWith("https:");
        const request = (secure ? https : http).request(url, {
            ...options,
            ca,
        });
        let connected = false;
        // The `signal` option causes an uncaught error if a complete response has not been read.
        let abort = (): unknown => request.destroy(signal.reason);
        signal.addEventListener("abort", () => abort());
        const timer = setTimeout(() => {
            request.destroy(
                new Error(`no connection within ${CONNECT_MS_MAX} ms`),
            );
        }, CONNECT_MS_MAX);
        const onConnect = (): void => {
            connected = true;
            clearTimeout(timer);
            request.end(body);
        };
        request.once("socket", (socket) => {
            if (request.reusedSocket) {
                onConnect();
            } else {
                socket.once(secure ? "secureConnect" : "connect", onConnect);
            }
        });
        request.on("error", (cause: NodeJS.ErrnoException) => {
            clearTimeout(timer);
            reject(
                connected
                    ? cause
                    : new ConnectError(cause.message || cause.code, { cause }),
            );
        });
        request.once("response", (response) => {
            abort = () => response.destroy();
            const chunks = response[Symbol.asyncIterator]();
            resolve({
                status: response.statusCode ?? 0,
                header: (name) => response.headers[name]?.toString(),
                read: async () => (await chunks.next()).value,
            });
        });
    });
}
