package dev.verdigris.script;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A part of a script that can be run; all of them have a value, many only `()`.
sealed interface Node {
  Position at();

  /// Text outside tags.
  record Write(Position at, String text) implements Node {}

  /// `<%= value %>`
  record Output(Position at, Node value) implements Node {}

  record Literal(Position at, Value value) implements Node {}

  /// A string in back-ticks; its value is that of its parts, one behind the other.
  record Interpolated(Position at, List<Node> parts) implements Node {}

  record ArrayOf(Position at, List<Node> items) implements Node {}

  record MapOf(Position at, List<String> keys, List<Node> values) implements Node {}

  record Closure(Position at, List<String> parameters, Node body) implements Node {}

  record Variable(Position at, String name) implements Node {}

  /// @param isSafe whether it is `()` if `target` is: `?.`
  record Property(Position at, Node target, String name, boolean isSafe) implements Node {}

  /// @param isSafe whether it is `()` if `target` is: `?[`
  record Index(Position at, Node target, Node index, boolean isSafe) implements Node {}

  /// @param target what stands before the point; null of a function that is called by itself
  /// @param isSafe whether it is `()` if `target` is: `?.`
  record Call(Position at, @Nullable Node target, String name, List<Node> arguments, boolean isSafe)
      implements Node {}

  record Unary(Position at, String operator, Node operand) implements Node {}

  record Binary(Position at, String operator, Node left, Node right) implements Node {}

  record Let(Position at, String name, Node value, boolean isConstant) implements Node {}

  /// @param operator that of `+=` and its like; null of a mere `=`
  record Assign(Position at, Node target, @Nullable String operator, Node value) implements Node {}

  record Block(Position at, List<Node> statements) implements Node {}

  record If(Position at, Node condition, Node then, Node otherwise) implements Node {}

  /// `while`, `loop` and `do`.
  ///
  /// @param isAsked whether to go on before the first turn as well
  /// @param goesOnIf what the condition has to be
  record Loop(Position at, Node condition, boolean isAsked, boolean goesOnIf, Node body)
      implements Node {}

  /// @param counter the variable that counts the turns from 0, if there is one
  record For(Position at, String name, @Nullable String counter, Node items, Node body)
      implements Node {}

  record Switch(Position at, Node subject, List<Case> cases) implements Node {}

  /// @param choices any of which fits; none of `_`
  /// @param condition that must hold as well; null if there is none
  record Case(List<Node> choices, @Nullable Node condition, Node value) {}

  record Break(Position at, Node value) implements Node {}

  record Continue(Position at) implements Node {}

  record Return(Position at, Node value) implements Node {}

  record Throw(Position at, Node value) implements Node {}

  /// @param name of the variable that tells the handler what was thrown, if there is one
  record Try(Position at, Node body, @Nullable String name, Node handler) implements Node {}
}
