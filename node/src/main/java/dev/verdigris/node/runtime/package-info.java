/// Assembles and supervises a node.
///
/// [NodeSupervisor] runs one actor at a time and restarts the node as a new actor when necessary.
/// It calls [NodeHooks] for each actor with a [NodeContext], which is the only interface that code
/// outside the node uses. `ActorRuntime` creates the parts of one actor, and `Driver` executes the
/// effects of the protocol state machine on the event loop.
@NullMarked
package dev.verdigris.node.runtime;

import org.jspecify.annotations.NullMarked;
