/// Issues, renews and revokes the certificates of nodes that were set up with `verdigris init` and
/// `verdigris join`.
///
/// Start with [Enrollment] for those commands, and with `ManagedNode` for a running node. Some nodes
/// run a `Signer`, which the others reach through `SignerClient`. `RecordSync` spreads revocations, CA
/// rotations and the list of nodes through replicated records. Each class states its threading rule,
/// and the public types are immutable. See `docs/design/security.md`.
@NullMarked
package dev.verdigris.pki;

import org.jspecify.annotations.NullMarked;
