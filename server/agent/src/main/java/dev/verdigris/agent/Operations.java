package dev.verdigris.agent;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.ApplyActions;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.BlameRow;
import dev.verdigris.admin.RecoverRows;
import dev.verdigris.config.EffectiveSetting;
import dev.verdigris.logs.LogFilter;
import dev.verdigris.logs.Logging;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.schema.Permission;
import dev.verdigris.store.database.Store;
import java.io.IOException;
import java.time.Instant;
import java.util.stream.Collectors;

/// Dispatches the server's own admin commands to the class for their area.
final class Operations implements AdminHandler<AdminCommand> {
  private final ComponentSet components;
  private final Store store;
  private final ConfigReloader reloader;
  private final ClusterOperations cluster;
  private final NodeRemoval removal;
  private final SyncOperations sync;
  private final SchemaOperations schema;
  private final LiveOperations live;
  private final StatsOperations stats;
  private final LogOperations log;
  private final RowOperations rows;
  private final ApplyActionsOperation actions;
  private final VersionOperations versions;
  private final LifecycleOperations lifecycle;

  Operations(
      ComponentSet components,
      ConfigReloader reloader,
      StopRequest stopRequest,
      ShutdownStack resources) {
    NodeContext node = components.node();
    this.components = components;
    this.store = node.store();
    this.reloader = reloader;
    this.cluster = new ClusterOperations(node, components::nodeNames, components::nodeReleases);
    this.removal = new NodeRemoval(components);
    this.sync = new SyncOperations(node, components::nodeNames);
    this.schema =
        new SchemaOperations(reloader, node.schema(), store, node.problems(), components::warnings);
    this.live = new LiveOperations(node.liveQueries());
    this.stats = StatsOperations.start(components, resources);
    this.log = new LogOperations(() -> reloader.config().log().filter());
    this.rows = new RowOperations(store, reloader.config().db().path(), components::nodeNames);
    this.actions = new ApplyActionsOperation(node);
    this.versions = new VersionOperations(node, store);
    this.lifecycle = new LifecycleOperations(components, Instant.now(), stopRequest);
  }

  @Override
  public void handle(AdminCommand command, Replies replies)
      throws IOException, InterruptedException {
    switch (command) {
      case BasicCommand.PING -> {}
      case BasicCommand.STATUS -> replies.send(lifecycle.status());
      case BasicCommand.HEALTH -> lifecycle.checkHealth(replies);
      case BasicCommand.PROBLEMS -> replies.sendArray(lifecycle.problems());
      case BasicCommand.VERSION -> lifecycle.reportVersion(replies);
      case BasicCommand.CHECKPOINT -> lifecycle.checkpoint(replies);
      case BasicCommand.SHUTDOWN -> lifecycle.shutDown(replies);
      case AdminCommand.Vacuum(var maxWait) -> VacuumOperation.run(store.vacuum(maxWait), replies);
      case BasicCommand.STATS -> replies.send(stats.all());
      case BasicCommand.DIGEST -> replies.send(stats.digest());
      case BasicCommand.CONFLICTS -> ConflictReport.reply(store, replies);
      case ApplyActions request -> actions.run(request, replies);
      case BlameRow request -> rows.blame(request, replies);
      case RecoverRows request -> rows.recover(request, replies);
      case BasicCommand.CONFIG ->
          replies.json(
              reloader.effectiveSettings().stream()
                  .map(EffectiveSetting::toml)
                  .collect(Collectors.joining("\n", "", "\n")));
      case BasicCommand.RELOAD_DICTS ->
          replies.log("nothing to reload: this node compresses without dictionaries");
      case BasicCommand.PLUMTREE_STATS ->
          throw new IllegalStateException(
              "Plumtree statistics are not available; use `verdigris cluster stats`");
      case BasicCommand.HOSTS -> HostReport.reply(components, replies);
      case BasicCommand.MEMBERS -> cluster.listMembers(replies);
      case BasicCommand.MEMBERSHIP_STATES -> cluster.listMembershipStates(replies);
      case BasicCommand.CLUSTER_LAG -> cluster.reportLag(replies);
      case BasicCommand.UNREACHABLE_PEERS -> cluster.listUnreachablePeers(replies);
      case BasicCommand.CONFIRM_MEMBERS -> cluster.confirmMembers(replies);
      case BasicCommand.REJOIN -> cluster.rejoin(replies);
      case AdminCommand.RemoveMember(var member) -> cluster.remove(member, replies);
      case AdminCommand.RemoveNode(var node) -> removal.remove(node, replies);
      case BasicCommand.NODE_NAMES -> cluster.listNames(replies);
      case AdminCommand.SetClusterId(var id) -> cluster.moveTo(id, replies);
      case BasicCommand.SYNC_STATE -> sync.reportState(replies);
      case BasicCommand.SYNC_LAG -> sync.reportLag(replies);
      case BasicCommand.CHECK_VERSIONS -> versions.check(replies);
      case BasicCommand.RECONCILE_GAPS -> versions.reconcile(replies);
      case AdminCommand.DescribeVersion(var target) ->
          versions.describe(target.actor(), target.version(), replies);
      case AdminCommand.MergeParkedVersion(var target) ->
          versions.mergeParked(target.actor(), target.version(), replies);
      case AdminCommand.Reload(var allowDestructive) ->
          schema.reload(allowDestructive ? Permission.DESTRUCTIVE : Permission.ADDITIVE, replies);
      case BasicCommand.SCHEMA_STATE -> schema.reportState(replies);
      case BasicCommand.SCHEMA_SQL -> schema.reportSql(replies);
      case BasicCommand.LIST_LIVE_QUERIES -> replies.sendArray(live.list());
      case AdminCommand.DescribeLiveQuery(var hash, var id) -> replies.send(live.info(hash, id));
      case AdminCommand.SetLogFilter(var filter) -> log.set(LogFilter.parse(filter), replies);
      case BasicCommand.THREADS -> replies.json(ThreadDump.take());
      case BasicCommand.RECENT_LOG -> replies.json(Logging.recent());
      case BasicCommand.RESET_LOG_FILTER -> log.reset(replies);
    }
  }
}
