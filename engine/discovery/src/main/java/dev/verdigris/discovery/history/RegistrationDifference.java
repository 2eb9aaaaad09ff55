package dev.verdigris.discovery.history;

import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Describes what a new registration, or a changed row, means for the clients of an instance.
public final class RegistrationDifference {

  private static final int TAGS_LISTED_MAX = 8;
  private static final Pattern DESCRIPTION =
      Pattern.compile("its (address|port|tags|weights) changed");

  private RegistrationDifference() {}

  /// Returns an empty string if the address, the port, the tags and the weights are the same.
  static String describe(Instance before, Instance after) {
    return describe(before, after.service(), after.address());
  }

  /// @param address that of `next`, or else of its node
  public static String describe(Instance before, Service next, String address) {
    Service old = before.service();
    var parts = new ArrayList<String>();
    if (!before.address().equals(address)) {
      parts.add("its address changed from " + before.address() + " to " + address);
    }
    if (old.port() != next.port()) {
      parts.add("its port changed from " + old.port() + " to " + next.port());
    }
    if (!old.tags().equals(next.tags())) {
      List<String> tags =
          Stream.concat(tagsOnlyIn(old, next, "-"), tagsOnlyIn(next, old, "+")).toList();
      if (!tags.isEmpty()) {
        parts.add("its tags changed (" + abbreviate(tags) + ")");
      }
    }
    if (!old.weights().equals(next.weights())) {
      parts.add("its weights changed from " + weights(old) + " to " + weights(next));
    }
    return String.join(", ", parts);
  }

  /// Returns whether the reason of an entry begins with such a description.
  static boolean begins(String reason) {
    return DESCRIPTION.matcher(reason).lookingAt();
  }

  private static Stream<String> tagsOnlyIn(Service one, Service other, String mark) {
    Set<String> excluded = Set.copyOf(other.tags());
    return one.tags().stream().filter(each -> !excluded.contains(each)).map(each -> mark + each);
  }

  private static String abbreviate(List<String> tags) {
    return tags.size() <= TAGS_LISTED_MAX
        ? String.join(" ", tags)
        : String.join(" ", tags.subList(0, TAGS_LISTED_MAX)) + " ...";
  }

  private static String weights(Service service) {
    return service.weights().passing() + "/" + service.weights().warning();
  }
}
