package dev.verdigris.bench.routing;

import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.util.List;

/// The hosts, their machines and the machines' ports. Every host has equally many machines, and five
/// machines form an app.
public record Fleet(int hosts, int machines) {
  public static final String SCHEMA =
      """
      CREATE TABLE hosts (name TEXT NOT NULL PRIMARY KEY, region TEXT NOT NULL DEFAULT '',
          up INTEGER NOT NULL DEFAULT 1);
      CREATE TABLE machines (id TEXT NOT NULL PRIMARY KEY, app TEXT NOT NULL DEFAULT '',
          host TEXT NOT NULL DEFAULT '', ip TEXT NOT NULL DEFAULT '',
          state TEXT NOT NULL DEFAULT '', config TEXT NOT NULL DEFAULT '');
      CREATE TABLE ports (machine TEXT NOT NULL, port INTEGER NOT NULL,
          protocol TEXT NOT NULL DEFAULT '', PRIMARY KEY (machine, port));
      CREATE INDEX machines_app ON machines (app);
      CREATE INDEX machines_host ON machines (host);
      """;

  /// The number of apps that get a live query of their own.
  static final int WATCHED_APPS = 500;

  static final int MACHINES_PER_APP = 5;

  private static final int MACHINES_PER_TRANSACTION = 2_000;
  private static final String NUMBERS =
      "WITH RECURSIVE g(i) AS (VALUES (?1) UNION ALL SELECT i + 1 FROM g WHERE i + 1 < ?2) ";

  public Fleet {
    if (hosts < 3 || hosts > 4_000) {
      throw new IllegalArgumentException("--hosts must be from 3 to 4000, but is " + hosts);
    }
    if (machines < WATCHED_APPS * MACHINES_PER_APP || machines % hosts != 0) {
      throw new IllegalArgumentException(
          "--machines must be a multiple of --hosts and at least %d, but is %d"
              .formatted(WATCHED_APPS * MACHINES_PER_APP, machines));
    }
  }

  /// Returns the number of hosts that fail together.
  public int failingHosts() {
    return hosts / 3;
  }

  int failingMachines() {
    return failingHosts() * (machines / hosts);
  }

  /// Inserts all rows. The hosts have the names of a crowd's members.
  public void load(VerdigrisClient client) {
    String insertHosts = "INSERT INTO hosts SELECT 'member' || i, 'region-' || (i % 40), 1 FROM g";
    String insertMachines =
        """
        INSERT INTO machines SELECT 'm' || i, 'app-' || (i / ?3), 'member' || (i % ?4),
            printf('fdaa::%x:%x', i >> 16, i & 65535), 'started', hex(randomblob(100)) FROM g
        """;
    String insertPorts = "INSERT INTO ports SELECT 'm' || i, 8080, 'http' FROM g";
    client.transact(List.of(Statement.of(NUMBERS + insertHosts, 0, hosts)), null);
    for (int first = 0; first < machines; first += MACHINES_PER_TRANSACTION) {
      int end = Math.min(machines, first + MACHINES_PER_TRANSACTION);
      client.transact(
          List.of(
              Statement.of(NUMBERS + insertMachines, first, end, MACHINES_PER_APP, hosts),
              Statement.of(NUMBERS + insertPorts, first, end)),
          null);
    }
  }
}
