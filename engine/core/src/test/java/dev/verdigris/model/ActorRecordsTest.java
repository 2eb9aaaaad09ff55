package dev.verdigris.model;

import static dev.verdigris.hash.SplitMix64.mix;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ActorRecordsTest {
  private final Random random = new Random(1);

  private ActorRecord randomRecord(ActorId actor) {
    long head = 3 + (random.nextLong() >>> 2 + random.nextInt(61));
    var versions =
        new ActorVersions(
            new DbVersion(Math.min(head, Epoch.VALUE_MAX)),
            random.nextInt(20) == 0 ? RangeSet.of(1, 2) : RangeSet.EMPTY,
            new TreeMap<>());
    var epochs = new ArrayList<Epoch>();
    for (int id = random.nextInt(10) == 0 ? Epoch.PER_ACTOR_MAX : random.nextInt(3); id > 0; id--) {
      epochs.add(
          new Epoch(
              actor,
              Epoch.VALUE_MAX - id,
              1 + random.nextInt(300),
              300 + random.nextLong(1L << 40)));
    }
    if (random.nextInt(3) == 0) {
      epochs.clear();
      epochs.add(new Epoch(actor, Epoch.VALUE_MAX, 1, versions.head().value()));
    }
    return new ActorRecord(actor, versions, epochs);
  }

  private static ActorRecords with(ActorRecords records, ActorRecord record) {
    return records
        .withVersions(record.actor(), record.versions())
        .withEpochs(record.actor(), record.epochs());
  }

  @Test
  void contentsAndDigestsDoNotDependOnTheOrderOfUpdates() {
    var expected = new TreeMap<ActorId, ActorRecord>();
    ActorRecords records = ActorRecords.EMPTY;
    for (int i = 0; i < 8_000; i++) {
      long number = random.nextInt(3_000);
      var actor = new ActorId(number < 200 ? 7 : mix(number), number); // some share all digits
      expected.put(actor, randomRecord(actor));
      records = with(records, Objects.requireNonNull(expected.get(actor)));
    }
    ActorRecords direct = ActorRecords.EMPTY;
    for (ActorRecord record : expected.reversed().values()) {
      direct = with(direct, record);
      assertThat(records.get(record.actor())).isEqualTo(record);
      assertThat(records.versionsOf(record.actor())).isEqualTo(record.versions());
    }
    assertThat(records.stream(ActorGroup.ALL).toList()).isEqualTo(List.copyOf(expected.values()));
    assertThat(records.versionVector()).hasSize(expected.size());
    assertThat(records.digest()).isEqualTo(direct.digest());
    for (var group = new ActorGroup(5, 1); group.digits() < 5; group = group.subgroup(3)) {
      ActorGroup subgroup = group.subgroup(3);
      List<ActorRecord> inside =
          expected.values().stream().filter(each -> subgroup.contains(each.actor())).toList();
      assertThat(records.subgroupDigests(group).get(3))
          .isEqualTo(
              new ActorGroup.Digest(
                  inside.size(), inside.stream().mapToLong(ActorRecord::hash).sum()));
    }
  }
}
