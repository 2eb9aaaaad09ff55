package dev.verdigris.config;

import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.config.ConfigSchema.Place;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Secrets that stand in files of their own, as systemd, Docker and Kubernetes hand them out. Each
/// secret key has another beside it, with `-file` at its end, that names the file. It holds the
/// secret in one line; of a key that takes a list, each in a line of its own.
final class SecretFiles {
  private static final int CHARS_MAX = 16 * 1024;

  private final Settings settings;
  private final List<Path> files = new ArrayList<>();

  SecretFiles(Settings settings) {
    this.settings = settings;
  }

  /// Puts what the files hold in the place of the secrets.
  ///
  /// @return the files that are named
  List<Path> read() {
    for (Place place : settings.places()) {
      Key<?> secret = settings.schema().secretOf(place.key());
      if (secret != null) {
        read(new Place(secret, place.name()), settings.get(place));
      }
    }
    return files;
  }

  private void read(Place secret, Setting named) {
    Setting given = settings.at(secret);
    if (given != null && given.isInFile() == named.isInFile()) {
      settings.refuse(
          named,
          secret.path()
              + " is set twice, as "
              + given.name()
              + " ("
              + given.origin()
              + ") and as "
              + named.name()
              + " ("
              + named.origin()
              + "): remove one");
      return;
    }
    if (given != null && named.isInFile()) {
      return; // What is said outside the file overrides it.
    }
    try {
      Path file = Types.PATH.read(named);
      files.add(file);
      boolean isList = secret.key().type().isList();
      String origin = file + ", named by " + named.origin();
      List<Setting> lines =
          lines(file, isList).stream()
              .map(line -> new Setting(line, named.name(), origin, named.line()))
              .toList();
      settings.put(
          secret,
          isList ? new Setting(lines, named.name(), origin, named.line()) : lines.getFirst());
    } catch (InvalidValueException _) {
      // Said of every value that is no path.
    } catch (TextFileException problem) {
      settings.refuse(
          named,
          named.name()
              + " ("
              + named.origin()
              + ") names a file that"
              + " gives no secret: "
              + problem.getMessage());
    }
  }

  /// What it holds, without what ends the lines.
  private static List<String> lines(Path file, boolean several) throws TextFileException {
    String text = TextFile.readUtf8(file).strip();
    if (text.isEmpty()) {
      throw new TextFileException(file.toString(), 0, "is empty");
    }
    List<String> lines = text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    if (text.length() > CHARS_MAX || !several && lines.size() > 1) {
      throw new TextFileException(
          file.toString(),
          0,
          "must hold the secret alone, in one" + " line of at most " + CHARS_MAX + " characters");
    }
    return lines;
  }
}
