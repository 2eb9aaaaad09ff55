package dev.verdigris.crr.tables;

import dev.verdigris.sql.Conflict;
import dev.verdigris.sql.CreateTrigger;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.Comparator;

/// Makes `RAISE` in the user triggers of replicated tables apply only to this node's clients, as in
/// `CASE WHEN vg_is_local() THEN RAISE(ABORT, 'no') END`. A trigger then cannot reject a remote
/// change, and its other statements still run.
public final class RaiseGuards {
  private static final String GUARD = "CASE WHEN " + Names.IS_LOCAL + "() THEN ";

  private RaiseGuards() {}

  /// Recreates the triggers that have an unguarded `RAISE`.
  public static void install(EngineSql sql, Tables tables) {
    if (tables.haveUserTriggers()
        && UserObjects.rewriteTriggers(sql, tables::contains, RaiseGuards::guarded)) {
      DatabaseFormat.Feature.EXTENDED_METADATA.markUsed(sql);
    }
  }

  private static String guarded(String text) {
    try {
      return Names.lowerAscii(text).contains("raise")
              && Sql.parse(text) instanceof CreateTrigger trigger
          ? guarded(text, trigger)
          : text;
    } catch (MalformedSqlException _) {
      return text; // If it rejects a remote row, the merge skips it.
    }
  }

  private static String guarded(String text, CreateTrigger trigger) {
    var spans = new ArrayList<Span>();
    trigger.walk(node -> {
      if (node instanceof Expression.Raise raise
          && rejectsWrite(trigger, raise)
          && !text.startsWith(GUARD, raise.span().start() - GUARD.length())) {
        spans.add(raise.span());
      }
      return !(node instanceof Expression.Raise);
    });
    spans.sort(Comparator.comparingInt(Span::start).reversed());
    var guarded = new StringBuilder(text);
    spans.forEach(span -> guarded.insert(span.end(), " END ").insert(span.start(), " " + GUARD));
    return guarded.toString();
  }

  /// After the write, `RAISE(IGNORE)` only returns from the trigger.
  private static boolean rejectsWrite(CreateTrigger trigger, Expression.Raise raise) {
    return raise.resolution() != Conflict.IGNORE || trigger.time() != CreateTrigger.Time.AFTER;
  }
}
