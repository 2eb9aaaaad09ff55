/// Issues, renews and revokes the certificates of nodes that were set up with `verdigris init` and
/// `verdigris join`.
///
/// Start with [Enrollment] for those commands, and with `PkiComponent` for a running node. One node,
/// the signer, has the CA's key and a `Ledger` of tokens and nodes; the others reach it through
/// `SignerClient`. Revocations spread through replicated records. `Signer` and `RevocationStore`
/// serialize their callers, and the public types are immutable. See
/// `docs/adr/0072-one-signer-and-join-tokens.md`.
@NullMarked
package dev.verdigris.pki;

import org.jspecify.annotations.NullMarked;
