package dev.verdigris.script;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node of the syntax tree. Every node evaluates to a value, which for many is `()`.
sealed interface Node {
  Position at();

  /// Text outside tags.
  record Write(Position at, String text) implements Node {}

  /// `<%= value %>`
  record Output(Position at, Node value) implements Node {}

  record Literal(Position at, Value value) implements Node {}

  /// A backtick string, whose value is the concatenation of its parts.
  record Interpolated(Position at, List<Node> parts) implements Node {}

  record ArrayOf(Position at, List<Node> items) implements Node {}

  record MapOf(Position at, List<String> keys, List<Node> values) implements Node {}

  record Closure(Position at, List<String> parameters, Node body) implements Node {}

  record Variable(Position at, String name) implements Node {}

  /// `global::name`, a constant of the outermost block.
  record Global(Position at, String name) implements Node {}

  /// @param isSafe whether the operator is `?.`, which yields `()` if `target` is `()`
  record Property(Position at, Node target, String name, boolean isSafe) implements Node {}

  /// @param isSafe whether the operator is `?[`, which yields `()` if `target` is `()`
  record Index(Position at, Node target, Node index, boolean isSafe) implements Node {}

  /// @param target the receiver of a method call; null for a plain function call
  /// @param isSafe whether the operator is `?.`, which yields `()` if `target` is `()`
  record Call(Position at, @Nullable Node target, String name, List<Node> arguments, boolean isSafe)
      implements Node {}

  record Unary(Position at, String operator, Node operand) implements Node {}

  record Binary(Position at, String operator, Node left, Node right) implements Node {}

  record Let(Position at, String name, Node value, boolean isConstant) implements Node {}

  /// @param operator the operator of a compound assignment such as `+=`; null for `=`
  record Assign(Position at, Node target, @Nullable String operator, Node value) implements Node {}

  record Block(Position at, List<Node> statements) implements Node {}

  record If(Position at, Node condition, Node then, Node otherwise) implements Node {}

  /// A `while`, `loop` or `do` loop.
  ///
  /// @param testsFirst whether the condition is also tested before the first iteration
  /// @param continuesIf the value of the condition for which the loop continues
  record Loop(Position at, Node condition, boolean testsFirst, boolean continuesIf, Node body)
      implements Node {}

  /// @param counter the variable that counts iterations from 0; null if there is none
  record For(Position at, String name, @Nullable String counter, Node items, Node body)
      implements Node {}

  record Switch(Position at, Node subject, List<Case> cases) implements Node {}

  /// @param patterns the alternatives, any of which may match; empty for `_`
  /// @param condition the guard, which must also be true; null if there is none
  record Case(List<Node> patterns, @Nullable Node condition, Node value) {}

  record Break(Position at, Node value) implements Node {}

  record Continue(Position at) implements Node {}

  record Return(Position at, Node value) implements Node {}

  record Throw(Position at, Node value) implements Node {}

  /// @param name the variable that receives the thrown value; null if there is none
  record Try(Position at, Node body, @Nullable String name, Node handler) implements Node {}
}
