package dev.verdigris.agent;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.AdminHandler;
import dev.verdigris.config.Effective;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.store.Store;
import java.util.stream.Collectors;

/// Gives each operator's command to the handler of its area; `docs/admin.md` describes them.
final class Operations implements AdminHandler {
  private final ClusterOperations cluster;
  private final SyncOperations sync;
  private final SchemaOperations schema;
  private final LiveOperations live;
  private final StatsOperations stats;
  private final LogOperations log;
  private final VersionOperations books;
  private final LifecycleOperations life;
  private final TemplateFiles templates;
  private final ConfigReloader config;
  private final Store store;

  Operations(
      NodeContext node,
      Backups backups,
      TemplateFiles templates,
      ConfigReloader config,
      LifecycleOperations.Whereabouts where,
      StopRequest stop) {
    Store store = node.store();
    LiveQueries live = node.liveQueries();
    this.cluster = new ClusterOperations(node);
    this.sync = new SyncOperations(node);
    this.schema = new SchemaOperations(config, node.schema(), store);
    this.live = new LiveOperations(live);
    this.stats = new StatsOperations(node, store, backups);
    this.log = new LogOperations(() -> config.config().log().filter());
    this.books = new VersionOperations(node, store);
    this.templates = templates;
    this.config = config;
    this.store = store;
    this.life = new LifecycleOperations(node, store, live, where, stop);
  }

  @Override
  public void handle(AdminCommand command, Replies replies) throws Exception {
    switch (command) {
      case AdminCommand.Ping _ -> {}
      case AdminCommand.Stats _ -> replies.json(stats.all());
      case AdminCommand.Digest _ -> replies.json(stats.digest());
      case AdminCommand.Conflicts _ -> ConflictReport.reply(store, replies);
      case AdminCommand.Configuration _ ->
          replies.json(
              config.inForce().stream()
                  .map(Effective::toml)
                  .collect(Collectors.joining("\n", "", "\n")));
      case AdminCommand.TemplatesStatus _ -> replies.json(templates.status());
      case AdminCommand.Cluster about -> cluster.handle(about, replies);
      case AdminCommand.Sync about -> sync.handle(about, replies);
      case AdminCommand.Schema about -> schema.handle(about, replies);
      case AdminCommand.Subs about -> live.handle(about, replies);
      case AdminCommand.Log about -> log.handle(about, replies);
      case AdminCommand.Books about -> books.handle(about, replies);
      case AdminCommand.Life about -> life.handle(about, replies);
    }
  }
}
