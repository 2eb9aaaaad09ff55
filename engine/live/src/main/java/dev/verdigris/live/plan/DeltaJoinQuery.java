package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Asks which rows of a frame meet a row of a table that stands behind a `LEFT JOIN` or in a
/// subquery.
///
/// The question joins that table with others, by inner joins only, so that SQLite can begin at the
/// touched row. It may keep only conditions that hold for every combination of rows through which
/// the touched row matters, and may leave out any of them: then it returns too much, which does no
/// harm. `docs/live-queries.md` has the argument.
final class DeltaJoinQuery {
  /// A condition that could be kept.
  ///
  /// @param frame whose condition it is
  /// @param on the nullable item whose partners it chooses; null if all rows fulfil it
  private record Term(Expression condition, int frame, @Nullable Item on) {}

  private final List<Frame> frames;
  private final Item touched;
  private final Occurrence occurrence;
  private final Map<String, Item> included = new LinkedHashMap<>();
  private final List<Term> offered = new ArrayList<>();
  private final List<Expression> kept = new ArrayList<>();

  /// @param frames from the outermost to the one the table is in
  /// @param links conditions between a frame and the next one
  DeltaJoinQuery(List<Frame> frames, Item touched, Occurrence occurrence, List<Expression> links) {
    this.frames = frames;
    this.touched = touched;
    this.occurrence = occurrence;
    int last = frames.size() - 1;
    links.forEach(link -> offered.add(new Term(link, last, null)));
    for (int i = 0; i <= last; i++) {
      Frame frame = frames.get(i);
      for (Expression condition : frame.where()) {
        offered.add(new Term(condition, i, null));
      }
      for (Item item : frame.items()) {
        if (!item.nullable()) {
          if (i > 0) {
            included.put(item.alias(), item);
          }
          offer(item, i, null);
        }
      }
    }
    include(touched, last);
  }

  /// @param decisive sources of the outermost frame that what the touched row changes depends on
  /// @param routes see [TableDependency#routed]
  TableDependency touch(Set<String> decisive, List<Expression> routes) {
    Frame top = frames.getFirst();
    var anchors = new LinkedHashSet<Item>();
    decisive.forEach(alias -> anchors(top, alias, anchors, new HashSet<>()));
    anchors.forEach(item -> included.put(item.alias(), item));
    keepAll();
    Set<String> connected = connected();
    var key = new ArrayList<Expression>();
    for (Item anchor : anchors) {
      if (!connected.contains(anchor.alias())) {
        return new TableDependency(
            occurrence.table(), List.of(), question(List.of(), connected), null);
      }
      anchor.occurrences().forEach(one -> key.addAll(one.key()));
    }
    var routedKey = new ArrayList<>(routes);
    routedKey.addAll(key);
    boolean knowsRoutes =
        !routes.isEmpty() && connected.containsAll(Terms.sources(routes.toArray(Node[]::new)));
    return new TableDependency(
        occurrence.table(),
        key,
        question(key, connected),
        knowsRoutes ? question(routedKey, connected) : null);
  }

  /// The items that are never without a row and decide which row a nullable item has.
  private static void anchors(Frame top, String alias, Set<Item> into, Set<String> seen) {
    Item item = top.find(alias);
    if (item == null || !seen.add(alias)) {
      return;
    }
    if (item.source() instanceof Source.Function function) {
      Terms.sources(function).forEach(below -> anchors(top, below, into, seen));
    } else if (!item.nullable()) {
      into.add(item);
    }
    if (item.nullable()) {
      Terms.sources(item.on().toArray(Node[]::new))
          .forEach(below -> anchors(top, below, into, seen));
    }
  }

  private void include(Item item, int frame) {
    if (included.put(item.alias(), item) == null && item.nullable()) {
      offer(item, frame, item);
    }
  }

  private void offer(Item item, int frame, @Nullable Item on) {
    item.on().forEach(condition -> offered.add(new Term(condition, frame, on)));
  }

  /// Keeps what may be kept. A condition can bring in a nullable item, whose own conditions are
  /// then offered too, and which others may speak of.
  private void keepAll() {
    int before;
    do {
      before = included.size();
      List<Term> round = List.copyOf(offered);
      offered.clear();
      round.stream().filter(term -> !keep(term)).forEach(offered::add);
    } while (included.size() > before);
  }

  private boolean keep(Term term) {
    if (Terms.hasSubquery(term.condition())) {
      return false;
    }
    Set<String> required = Terms.required(term.condition());
    var more = new LinkedHashMap<Item, Integer>();
    for (String alias : Terms.sources(term.condition())) {
      int frame = frameOf(alias);
      Item item = frame < 0 ? null : frames.get(frame).find(alias);
      if (item == null) {
        return false;
      }
      boolean own = term.on() != null && term.on().alias().equals(alias);
      if (item.nullable() && !own) {
        // Where the row is missing the condition must fail, or rows without it count too.
        if (term.on() == null && frame == term.frame() || !required.contains(alias)) {
          return false;
        }
        more.put(item, frame);
      } else if (!included.containsKey(alias)) {
        return false;
      }
    }
    more.forEach(this::include);
    kept.add(term.condition());
    return true;
  }

  private int frameOf(String alias) {
    return IntStream.range(0, frames.size())
        .filter(i -> frames.get(i).find(alias) != null)
        .findFirst()
        .orElse(-1);
  }

  /// What can be reached from the touched row by equalities.
  private Set<String> connected() {
    var reached = new HashSet<String>();
    reached.add(touched.alias());
    boolean more = true;
    while (more) {
      more = false;
      for (Expression condition : kept) {
        Set<String> sources = Terms.sources(condition);
        if (Terms.isEquality(condition) && sources.stream().anyMatch(reached::contains)) {
          sources.removeIf(alias -> isWaiting(alias, reached));
          more |= reached.addAll(sources);
        }
      }
      for (Item item : included.values()) {
        if (item.isFunction() && !isWaiting(item.alias(), reached)) {
          more |= reached.add(item.alias());
        }
      }
    }
    return reached;
  }

  /// A function can only be asked when its arguments are known.
  private boolean isWaiting(String alias, Set<String> reached) {
    Item item = included.get(alias);
    return item != null && item.isFunction() && !reached.containsAll(Terms.sources(item.source()));
  }

  private Select question(List<Expression> key, Set<String> connected) {
    var sources = new ArrayList<Source>();
    for (Frame frame : frames) {
      for (Item item : frame.items()) {
        if (included.containsKey(item.alias()) && connected.contains(item.alias())) {
          sources.add(item.source());
        }
      }
    }
    var conditions =
        new ArrayList<>(
            kept.stream()
                .filter(condition -> connected.containsAll(Terms.sources(condition)))
                .toList());
    conditions.addAll(Terms.equalToParameters(occurrence.key(), 1));
    var from =
        new From(
            sources.getFirst(),
            sources.stream()
                .skip(1)
                .map(source -> new Join(Join.Kind.INNER, source, null))
                .toList(),
            Span.MADE);
    return Terms.question(key, new Select.Plain(List.of(), from, Terms.all(conditions)));
  }
}
