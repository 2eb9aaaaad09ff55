/// Exposes the node's comparison of replicas as a server component: the `[verify]` section, the
/// metrics and the admin request behind `verdigris cluster verify`. Start with [VerifySection]. The
/// classes have no mutable state; [dev.verdigris.node.verify.ReplicaVerifier] does the work.
@NullMarked
package dev.verdigris.agent.verify;

import org.jspecify.annotations.NullMarked;
