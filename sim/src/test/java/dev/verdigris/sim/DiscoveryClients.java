package dev.verdigris.sim;

import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import dev.verdigris.sim.DiscoveryInstance.Kind;
import dev.verdigris.sim.DiscoveryInstance.State;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends the requests of applications and operators. Each is repeated until it succeeds, and
/// changes the truth only then.
final class DiscoveryClients {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final DiscoveryCluster cluster;

  DiscoveryClients(DiscoveryCluster cluster) {
    this.cluster = cluster;
  }

  /// @param replaced the instance that has the same ID, if there is one
  void register(DiscoveryInstance instance, @Nullable DiscoveryInstance replaced, Runnable next) {
    cluster.note(instance, "a client registers " + instance);
    instance.isPending = true;
    if (replaced != null) {
      replaced.isPending = true;
    }
    var definitions = new Definitions(instance.definitions(), List.of());
    request(
        instance.host,
        agent ->
            instance.kind == Kind.ROW
                ? asRequest(agent.putMachine(instance.asRow(), Status.PASSING))
                : agent.registry.register(definitions, true),
        () -> {
          cluster.note(instance, instance + " is registered");
          instance.isPending = false;
          instance.isRegistered = true;
          if (replaced != null) {
            replaced.isPending = false;
            replaced.isRegistered = false;
            replaced.deregisteredAt = null;
          }
          next.run();
        });
  }

  /// Sends the first attempt to `via`, and any further ones to the owner.
  void deregister(DiscoveryInstance instance, DiscoveryHost via, Runnable next) {
    cluster.note(instance, "a client deregisters " + instance + " at " + via);
    instance.isPending = true;
    attempt(
        via,
        agent ->
            instance.kind == Kind.ROW
                ? asRequest(agent.deleteMachine(instance.id))
                : agent.registry.deregister(instance.host.name, instance.id),
        failure -> {
          if (failure == null || (failure == Reason.NOT_FOUND && via == instance.host)) {
            cluster.note(instance, instance + " is deregistered");
            instance.isPending = false;
            instance.isRegistered = false;
            instance.deregisteredAt = via == instance.host ? null : via;
            next.run();
          } else {
            cluster.after(
                RETRY_DELAY.multipliedBy(3), () -> deregister(instance, instance.host, next));
          }
        });
  }

  void setMaintenance(DiscoveryInstance instance, boolean enable, Runnable next) {
    instance.isPending = true;
    request(
        instance.host,
        agent ->
            instance.kind == Kind.ROW
                ? asRequest(
                    agent.putMachine(instance.asRow(), enable ? Status.CRITICAL : Status.PASSING))
                : agent.registry.setMaintenance(instance.id, enable, ""),
        () -> {
          cluster.note(
              instance, instance + (enable ? " is in maintenance" : " is out of maintenance"));
          instance.isPending = false;
          instance.isInMaintenance = enable;
          next.run();
        });
  }

  void setMaintenance(DiscoveryHost host, boolean enable, Runnable next) {
    host.isMaintenancePending = true;
    request(
        host,
        agent -> agent.registry.setMaintenance("", enable, ""),
        () -> {
          cluster.note(null, host + (enable ? " is in maintenance" : " is out of maintenance"));
          host.isMaintenancePending = false;
          host.isInMaintenance = enable;
          next.run();
        });
  }

  /// Lets the applications with TTL checks report, now and at their interval.
  void startHeartbeats() {
    for (DiscoveryInstance each : cluster.instances) {
      DiscoveryAgent agent = cluster.runningAgent(each.host);
      boolean isHealthy = each.state == State.HEALTHY;
      if (each.kind == Kind.TTL
          && each.isRegistered
          && agent != null
          && (isHealthy || each.state == State.FAILING)) {
        each.reportedNanos = cluster.now();
        var _ =
            agent
                .registry
                .updateTtl(each.checkId(), isHealthy ? Status.PASSING : Status.CRITICAL, "")
                .whenComplete((_, failure) -> reasonOf(failure));
      }
    }
    cluster.after(DiscoveryInstance.HEARTBEAT_INTERVAL, this::startHeartbeats);
  }

  /// A worker repeats a transaction that fails on a full or stalled disk.
  private static CompletableFuture<?> asRequest(CompletableFuture<Boolean> transaction) {
    return transaction.exceptionallyCompose(failure ->
        CompletableFuture.failedFuture(
            failure instanceof StoreException || failure instanceof SqliteException
                ? new RegistryException(Reason.UNAVAILABLE, failure.toString())
                : failure));
  }

  private void request(
      DiscoveryHost host, Function<DiscoveryAgent, CompletableFuture<?>> call, Runnable onSuccess) {
    attempt(
        host,
        call,
        failure -> {
          if (failure == null) {
            onSuccess.run();
          } else if (failure == Reason.UNAVAILABLE) {
            cluster.after(RETRY_DELAY, () -> request(host, call, onSuccess));
          } else {
            cluster.bugs.add(new AssertionError(host + " rejected a valid request: " + failure));
          }
        });
  }

  /// @param onEnd receives null if the request has succeeded
  private void attempt(
      DiscoveryHost host,
      Function<DiscoveryAgent, CompletableFuture<?>> call,
      Consumer<@Nullable Reason> onEnd) {
    DiscoveryAgent agent = cluster.runningAgent(host);
    if (agent == null) {
      onEnd.accept(Reason.UNAVAILABLE);
    } else {
      await(host, agent, call.apply(agent).handle((_, failure) -> reasonOf(failure)), onEnd);
    }
  }

  private void await(
      DiscoveryHost host,
      DiscoveryAgent agent,
      CompletableFuture<@Nullable Reason> response,
      Consumer<@Nullable Reason> onEnd) {
    cluster.after(
        POLL_INTERVAL,
        () -> {
          if (response.isDone()) {
            onEnd.accept(response.join());
          } else if (host.agent != agent) {
            onEnd.accept(Reason.UNAVAILABLE);
          } else {
            await(host, agent, response, onEnd);
          }
        });
  }

  /// The server reports any other exception than a rejection as a bug.
  private @Nullable Reason reasonOf(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof RegistryException rejection) {
      return rejection.reason();
    }
    if (cause != null) {
      cluster.bugs.add(new AssertionError("a request failed: " + cause, cause));
    }
    return null;
  }
}
