package dev.verdigris.bench.accuracy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Faults that always strike the same cluster, one after another, and have a subtotal.
enum Group {
  OUTAGES("outages", Check.HTTP),
  PARTIAL("partial failures", Check.HTTP),
  TCP("TCP checks", Check.TCP),
  TTL("TTL checks", Check.TTL),
  STORAGE("storage faults", Check.HTTP),
  /// Their scores depend on the free CPU time, so no other testbed has a fault meanwhile.
  STARTS("starts", Check.HTTP),
  NETWORK("firewalls and flapping links", Check.HTTP);

  final String title;
  final Check check;

  Group(String title, Check check) {
    this.title = title;
    this.check = check;
  }

  /// Returns the faults of each of at most `testbeds` testbeds. Each group goes to the testbed
  /// that has the fewest faults so far.
  static List<List<Fault>> distribute(Set<Fault> faults, int testbeds) {
    var plans = new ArrayList<List<Fault>>();
    for (int i = 0; i < testbeds; i++) {
      plans.add(new ArrayList<>());
    }
    for (Group group : values()) {
      List<Fault> shortest = plans.stream().min(Comparator.comparingInt(List::size)).orElseThrow();
      faults.stream().filter(fault -> fault.group == group).sorted().forEach(shortest::add);
    }
    return plans.stream().filter(plan -> !plan.isEmpty()).map(List::copyOf).toList();
  }
}
