package dev.verdigris.junit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

class SharedClusterTest {
  @RegisterExtension
  static final VerdigrisCluster CLUSTER =
      VerdigrisCluster.ofSize(1).withSchema("CREATE TABLE t (id INTEGER PRIMARY KEY)");

  @RepeatedTest(2)
  void clusterInStaticFieldKeepsItsDataBetweenTests(RepetitionInfo repetition) {
    CLUSTER.node(0).execute("INSERT INTO t VALUES (?)", repetition.getCurrentRepetition());

    assertThat(CLUSTER.node(0).query("SELECT id FROM t"))
        .hasSize(repetition.getCurrentRepetition());
  }
}
