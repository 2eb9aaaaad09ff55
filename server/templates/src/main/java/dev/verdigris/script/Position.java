package dev.verdigris.script;

/// A position in a template. Lines and columns start at 1.
public record Position(int line, int column) {
  @Override
  public String toString() {
    return line + ":" + column;
  }
}
