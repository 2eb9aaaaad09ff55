package dev.verdigris.cli.prompt;

import dev.verdigris.cli.sql.Format;
import dev.verdigris.sql.lexer.Keywords;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

/// Completes table names, column names and keywords according to their position in the statement.
final class Completion implements Completer {
  private static final Set<String> BEFORE_TABLES =
      Set.of("FROM", "JOIN", "INTO", "UPDATE", "TABLE");
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_$]+");
  private static final Pattern PLAIN_NAME = Pattern.compile("[\\p{L}_][\\p{L}\\p{N}_$]*");

  private final SchemaNames names;

  Completion(SchemaNames names) {
    this.names = names;
  }

  @Override
  public void complete(LineReader reader, ParsedLine entry, List<Candidate> candidates) {
    String word = entry.word();
    String before = entry.line().substring(0, entry.cursor() - word.length());
    if (DotCommand.isCommand(entry.line())) {
      completeCommand(before.strip(), word, candidates);
      return;
    }
    if (before.chars().filter(c -> c == '\'').count() % 2 == 1) {
      return; // inside a string literal
    }
    Map<String, List<String>> tables = names.recent();
    String previous = lastWord(before.stripTrailing());
    if (before.endsWith(".")) {
      addNames(
          tables.getOrDefault(tableOf(previous, entry.line(), tables), List.of()),
          word,
          candidates);
    } else if (BEFORE_TABLES.contains(previous.toUpperCase(Locale.ROOT))) {
      addNames(tables.keySet(), word, candidates);
    } else {
      addNames(columns(entry.line(), word, tables), word, candidates);
      if (!word.isEmpty()) {
        addNames(tables.keySet(), word, candidates);
        addKeywords(word, candidates);
      }
    }
  }

  /// Returns the columns of the tables that `sql` mentions. If it mentions none and `word` is not
  /// empty, returns the columns of all tables.
  private static Set<String> columns(String sql, String word, Map<String, List<String>> tables) {
    Set<String> mentioned =
        WORD.matcher(sql)
            .results()
            .map(match -> match.group())
            .filter(tables::containsKey)
            .collect(Collectors.toCollection(LinkedHashSet::new));
    return (mentioned.isEmpty() && !word.isEmpty() ? tables.keySet() : mentioned)
        .stream()
            .flatMap(name -> tables.getOrDefault(name, List.of()).stream())
            .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private void completeCommand(String before, String word, List<Candidate> candidates) {
    if (before.equals(".")) {
      Arrays.stream(DotCommand.values())
          .filter(command -> hasPrefix(command.name(), word))
          .forEach(command -> candidates.add(candidate(command.dottedName().substring(1), true)));
      return;
    }
    switch (DotCommand.named(before)) {
      case SCHEMA, TABLES -> addNames(names.recent().keySet(), word, candidates);
      case FORMAT ->
          Arrays.stream(Format.values())
              .map(Format::toString)
              .filter(format -> hasPrefix(format, word))
              .forEach(format -> candidates.add(candidate(format, false)));
      case null, default -> {}
    }
  }

  /// Resolves `name` to a table, treating it as an alias in `sql` if it is not a table name.
  private static String tableOf(String name, String sql, Map<String, List<String>> tables) {
    if (tables.containsKey(name)) {
      return name;
    }
    Matcher alias =
        Pattern.compile(
                "([\\p{L}\\p{N}_$]+)\"?\\s+(?:AS\\s+)?" + Pattern.quote(name) + "\\b",
                Pattern.CASE_INSENSITIVE)
            .matcher(sql);
    while (alias.find()) {
      if (tables.containsKey(alias.group(1))) {
        return alias.group(1);
      }
    }
    return name;
  }

  /// Returns the last word of `text`, ignoring trailing dots and quotes. The result is empty if the
  /// text does not end with a word.
  private static String lastWord(String text) {
    int end = text.length();
    while (end > 0 && (text.charAt(end - 1) == '.' || text.charAt(end - 1) == '"')) {
      end--;
    }
    int start = end;
    while (start > 0 && Entry.isIdentifierChar(text.charAt(start - 1))) {
      start--;
    }
    return text.substring(start, end);
  }

  private static void addNames(Collection<String> names, String word, List<Candidate> candidates) {
    boolean isQuoted = word.startsWith("\"");
    for (String name : names) {
      if (hasPrefix(name, isQuoted ? word.substring(1) : word)) {
        boolean isPlain = PLAIN_NAME.matcher(name).matches() && !Keywords.isReserved(name);
        candidates.add(
            candidate(isPlain && !isQuoted ? name : '"' + name.replace("\"", "\"\"") + '"', false));
      }
    }
  }

  /// Adds the matching keywords, in lowercase if `word` is lowercase.
  private static void addKeywords(String word, List<Candidate> candidates) {
    boolean isLower = word.equals(word.toLowerCase(Locale.ROOT));
    Keywords.all().stream()
        .filter(keyword -> hasPrefix(keyword, word))
        .map(keyword -> isLower ? keyword.toLowerCase(Locale.ROOT) : keyword)
        .forEach(keyword -> candidates.add(candidate(keyword, true)));
  }

  private static boolean hasPrefix(String name, String word) {
    return name.regionMatches(true, 0, word, 0, word.length());
  }

  /// @param appendSpace whether to insert a space after the completion
  private static Candidate candidate(String text, boolean appendSpace) {
    return new Candidate(text, text, null, null, null, null, appendSpace);
  }
}
