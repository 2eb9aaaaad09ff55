package dev.verdigris.postgres.sql.typesystem;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Selects the overload of a function or operator for the types of its arguments.
///
/// Sources: postgresql.org/docs/current/typeconv-oper.html and typeconv-func.html.
public final class Overloads {
  private Overloads() {}

  /// An overload whose polymorphic types are replaced by actual ones.
  ///
  /// @param parameters one type for each argument
  public record Match(int index, Signature signature, List<SqlType> parameters, SqlType result) {}

  /// @return null if no overload accepts the arguments
  /// @throws UnsupportedSqlException if several fit equally well
  public static @Nullable Match resolve(
      List<Signature> overloads, List<SqlType> arguments, boolean isOperator) {
    if (isOperator && arguments.size() == 2) {
      SqlType left = arguments.getFirst();
      SqlType right = arguments.getLast();
      if (TypeRules.mixesFloat4(left, right)) {
        return resolve(overloads, List.of(SqlType.FLOAT8, SqlType.FLOAT8), true);
      }
      if (TypeRules.isUntyped(left) != TypeRules.isUntyped(right)) {
        SqlType known = TypeRules.isUntyped(left) ? right : left;
        for (Match match : candidates(overloads, List.of(known, known))) {
          if (exactCount(match, List.of(known, known)) == 2) {
            return match;
          }
        }
        if (known.is(Kind.TIME)
            && overloads
                .getFirst()
                .name()
                .equals("+")) { // of the types that add to a time, it converts only to interval
          return resolve(
              overloads,
              arguments.stream().map(type -> type.is(Kind.TIME) ? type : SqlType.INTERVAL).toList(),
              true);
        }
      }
    }
    List<Match> matches = candidates(overloads, arguments);
    matches = best(matches, match -> exactCount(match, arguments));
    matches = best(matches, match -> preferredCount(match, arguments));
    for (int i = 0; i < arguments.size() && matches.size() > 1; i++) {
      if (TypeRules.isUntyped(arguments.get(i))) {
        matches = bestForUntyped(matches, i, arguments.get(i));
      }
    }
    return matches.isEmpty() ? null : matches.getFirst();
  }

  private static List<Match> candidates(List<Signature> overloads, List<SqlType> arguments) {
    var matches = new ArrayList<Match>();
    for (int i = 0; i < overloads.size(); i++) {
      Match match =
          overloads.get(i).accepts(arguments.size()) ? match(i, overloads.get(i), arguments) : null;
      if (match != null) {
        matches.add(match);
      }
    }
    return matches;
  }

  private static @Nullable Match match(int index, Signature signature, List<SqlType> arguments) {
    SqlType element = element(signature, arguments);
    if (element == null) {
      return null;
    }
    var parameters = new ArrayList<SqlType>();
    for (int i = 0; i < arguments.size(); i++) {
      SqlType argument = arguments.get(i);
      SqlType declared = signature.parameter(i);
      SqlType parameter =
          !declared.is(Kind.ANY)
              ? bound(declared, element)
              : argument.is(Kind.UNKNOWN) ? SqlType.TEXT : argument;
      if (!TypeRules.isImplicit(argument, parameter)) {
        return null;
      }
      parameters.add(parameter);
    }
    return new Match(index, signature, parameters, bound(signature.result(), element));
  }

  /// Returns the type that the polymorphic parameters stand for, or null if they disagree.
  private static @Nullable SqlType element(Signature signature, List<SqlType> arguments) {
    var types = new ArrayList<SqlType>();
    for (int i = 0; i < arguments.size(); i++) {
      SqlType argument = arguments.get(i);
      if (signature.parameter(i).is(Kind.ANYELEMENT)) {
        types.add(argument);
      } else if (argument.is(Kind.ARRAY) && signature.parameter(i).equals(SqlType.ANY_ARRAY)) {
        types.add(argument.requireElement());
      }
    }
    SqlType common = TypeRules.common(types);
    return common != null && common.is(Kind.UNKNOWN) ? SqlType.TEXT : common;
  }

  private static SqlType bound(SqlType declared, SqlType element) {
    return declared.is(Kind.ANYELEMENT)
        ? element
        : declared.equals(SqlType.ANY_ARRAY) ? element.array() : declared;
  }

  private static int exactCount(Match match, List<SqlType> arguments) {
    int count = 0;
    for (int i = 0; i < arguments.size(); i++) {
      count += match.parameters.get(i).name().equals(arguments.get(i).name()) ? 1 : 0;
    }
    return count;
  }

  private static int preferredCount(Match match, List<SqlType> arguments) {
    int count = 0;
    for (int i = 0; i < arguments.size(); i++) {
      SqlType argument = arguments.get(i);
      SqlType parameter = match.parameters.get(i);
      count +=
          parameter.kind() == argument.kind() || parameter.is(TypeRules.preferred(argument))
              ? 1
              : 0;
    }
    return count;
  }

  /// An untyped argument is a string if an overload accepts one, and otherwise has the preferred
  /// type of the only category that the overloads accept.
  private static List<Match> bestForUntyped(List<Match> matches, int index, SqlType argument) {
    List<Match> remaining = best(matches, match -> match.parameters.get(index).isString() ? 1 : 0);
    long categories =
        remaining.stream()
            .map(match -> TypeRules.preferred(match.parameters.get(index)))
            .distinct()
            .count();
    if (categories > 1 && argument.is(Kind.UNKNOWN)) {
      throw new UnsupportedSqlException(
          "42725",
          matches.getFirst().signature.name()
              + " is not unique for an argument of unknown type; add an explicit cast");
    }
    return best(
        remaining,
        match ->
            match.parameters.get(index).is(TypeRules.preferred(match.parameters.get(index)))
                ? 1
                : 0);
  }

  private static List<Match> best(List<Match> matches, ToIntFunction<Match> score) {
    if (matches.size() < 2) {
      return matches;
    }
    int best = matches.stream().mapToInt(score).max().orElseThrow();
    return matches.stream().filter(match -> score.applyAsInt(match) == best).toList();
  }
}
