package dev.verdigris.migration;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Sends the same DNS queries to an agent and to the node, and lists the answers that differ.
final class DnsComparison {
  private static final Pattern LABEL = Pattern.compile("\\p{Alnum}[\\w-]{0,62}");

  /// An agent answers SERVFAIL while it exceeds its limit of requests to the servers.
  private static final int ATTEMPTS = 3;

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /// An answer with this many records may have reached 64 KiB, with the metadata of their nodes.
  private static final int COMPLETE_RECORDS_MAX = 100;

  private record Question(String name, int type, boolean comparesTtl) {
    String label() {
      return "DNS " + Type.string(type) + " " + name;
    }
  }

  private final DnsEndpoint consul;
  private final DnsEndpoint node;
  private final AgentDns settings;
  private final boolean aclsHideNames;
  private final Set<Question> questions = new LinkedHashSet<>();

  DnsComparison(DnsEndpoint consul, DnsEndpoint node, AgentDns settings, boolean aclsHideNames) {
    this.consul = consul;
    this.node = node;
    this.settings = settings;
    this.aclsHideNames = aclsHideNames;
  }

  void addNode(String name) {
    for (int type : List.of(Type.A, Type.AAAA)) {
      questions.add(new Question(name + ".node." + settings.domain(), type, false));
    }
  }

  /// Adds the queries for a service, and one for the first of its tags that is a DNS label.
  void addService(String service, List<String> tags, String datacenter) {
    if (!LABEL.matcher(service).matches()) {
      return;
    }
    String name = service + ".service." + datacenter + "." + settings.domain();
    questions.add(new Question(name, Type.A, false));
    questions.add(new Question(name, Type.AAAA, false));
    questions.add(new Question(name, Type.SRV, settings.hasOneServiceTtl()));
    tags.stream()
        .filter(LABEL.asMatchPredicate())
        .findFirst()
        .ifPresent(tag -> questions.add(new Question(tag + "." + name, Type.SRV, false)));
  }

  int size() {
    return questions.size();
  }

  List<String> differences() throws IOException, InterruptedException {
    return Difference.lasting(this::ask, Difference.SETTLE_TIME);
  }

  private List<Difference> ask(Predicate<String> isOpen) throws IOException, InterruptedException {
    var found = new ArrayList<Difference>();
    for (Question each : questions) {
      if (isOpen.test(each.label())) {
        Message theirs = askConsul(each);
        Message ours = node.ask(each.name, each.type);
        if (!agree(each, theirs, ours)) {
          found.add(new Difference(each.label(), answer(each, theirs), answer(each, ours)));
        }
      }
    }
    return found;
  }

  private Message askConsul(Question question) throws IOException, InterruptedException {
    Message response = consul.ask(question.name, question.type);
    for (int i = 1; i < ATTEMPTS && response.getRcode() == Rcode.SERVFAIL; i++) {
      Thread.sleep(RETRY_DELAY);
      response = consul.ask(question.name, question.type);
    }
    return response;
  }

  /// Further records of the node are no difference if a loss of another name explains them, or if
  /// Consul has cut its answer, which it does without a flag.
  private boolean agree(Question question, Message theirs, Message ours) {
    Set<String> records = records(question, theirs);
    if (ours.getHeader().getFlag(Flags.TC)) {
      return !records.isEmpty();
    }
    boolean isCut =
        theirs.getSection(Section.ANSWER).size() >= COMPLETE_RECORDS_MAX
            || (settings.limitsRecords() && !records.isEmpty());
    return isCut || aclsHideNames
        ? records(question, ours).containsAll(records)
        : answer(question, theirs).equals(answer(question, ours));
  }

  private static Set<String> answer(Question question, Message response) {
    Set<String> records = records(question, response);
    return records.isEmpty()
        ? Set.of(Rcode.string(response.getRcode()) + " without a record")
        : records;
  }

  /// Leaves out what varies by design: the target of an SRV record, which has another name in Consul
  /// once its host has moved, and the choice among several aliases. The comparison of health covers
  /// the address of each instance.
  private static Set<String> records(Question question, Message response) {
    var items = new HashSet<String>();
    for (Record each : response.getSection(Section.ANSWER)) {
      if (each instanceof SRVRecord service) {
        items.add(
            "port %d with weight %d%s"
                .formatted(
                    service.getPort(),
                    service.getWeight(),
                    question.comparesTtl ? " and TTL " + each.getTTL() : ""));
      } else if (each.getName().toString(true).equalsIgnoreCase(question.name)) {
        items.add(each instanceof CNAMERecord ? "a CNAME record" : each.rdataToString());
      }
    }
    return items;
  }
}
