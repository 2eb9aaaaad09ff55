/// The users of a node: those of its configuration, and those that are stored in the cluster.
///
/// Start with [dev.verdigris.agent.users.UserDirectory], which merges both into the identities that
/// the listeners use. Its own thread applies replicated changes; admin commands run on theirs.
@NullMarked
package dev.verdigris.agent.users;

import org.jspecify.annotations.NullMarked;
