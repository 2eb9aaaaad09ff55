package dev.verdigris.script;

/// A place in a template, both counted from 1.
public record Position(int line, int column) {
  @Override
  public String toString() {
    return line + ":" + column;
  }
}
