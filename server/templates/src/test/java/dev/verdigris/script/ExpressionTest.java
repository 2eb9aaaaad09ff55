package dev.verdigris.script;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpressionTest {
  @ParameterizedTest(name = "{0} is {1}")
  @CsvSource(
      delimiterString = " ==> ",
      ignoreLeadingAndTrailingWhitespace = true,
      quoteCharacter = '\0',
      textBlock =
          """
          1 + 2 * 3 ==> 7
          2 ** 3 ** 2 ==> 512
          -2 ** 2 ==> 4
          1 + 1 << 2 ==> 5
          7 / 2 ==> 3
          -7 % 3 ==> -1
          7 / 2.0 ==> 3.5
          1.0 ==> 1.0
          0.0 ==> 0.0
          2e14 ==> 2e14
          1.5e-14 ==> 1.5e-14
          1_000 + 0xff + 0b11 + 0o17 ==> 1273
          -9223372036854775808 ==> -9223372036854775808
          1 < 2 && !(2 < 1) || false ==> true
          1 == 1.0 ==> true
          "a" == 1 ==> false
          "a" < 1 ==> false
          "a" != 1 ==> true
          "a" == 'a' ==> true
          "n" + 1 + 2.0 + true + () ==> n12.0true
          1 + "a" ==> 1a
          "b" in "abc" ==> true
          4 !in [1, 2, 3] ==> true
          "a" in #{a: 1} ==> true
          3 in 1..3 ==> false
          "a".pad(-2147483648, "x") ==> a
          { let a = [3, 1, 2]; a.sort(|x, y| { a.clear(); x - y }); a } ==> [1, 2, 3]
          3 in 1..=3 ==> true
          () ?? "none" ==> none
          #{a: 1}?.b?.c ?? 5 ==> 5
          [1, "a", 'b', (), 1.0, true] ==> [1, "a", 'b', (), 1.0, true]
          #{b: 1, "a c": [2]} ==> #{"a c": [2], "b": 1}
          [1, 2, 3][-1] ==> 3
          "über"[0] ==> ü
          `x${1 + 1}y${"z"}` ==> x2yz
          "\\x41\\u00e9\\t|\\"" ==> Aé\t|"
          if 1 > 2 { "a" } else if 2 > 2 { "b" } else { "c" } ==> c
          switch 7 { 1 | 2 => "few", 3..10 if false => "no", 3..10 => "some", _ => 5 } ==> some
          (switch "x" { "y" => 1 }).is_null() ==> true
          { let a = 1; a + 1 } ==> 2
          [3, 1, 2].map(|n| n * 2).filter(|n| n > 2) ==> [6, 4]
          [1, 2, 3].reduce(|sum, n| sum + n, 0) ==> 6
          ["a", "b"].map(|x, i| x + i).join("-") ==> a0-b1
          [1, 2].some(|n| n == 2) && [1, 2].all(|n| n > 0) ==> true
          [1, 2, 3].find(|n| n > 1) ==> 2
          "a,b,,".split(",") ==> ["a", "b", "", ""]
          " a  b ".split() ==> ["a", "b"]
          "Verdigris".sub_string(0, 4).to_upper() ==> VERD
          "Verdigris".sub_string(-4) ==> gris
          "Verdigris".index_of("i") ==> 4
          " a ".trim() + "|" ==> a|
          "ab".contains("b") ==> true
          parse_int("42") + "2a".parse_int(16) ==> 84
          parse_float("1.5") + 1 ==> 2.5
          2.5.round() ==> 3.0
          (-1.5).abs() ==> 1.5
          max(1, 2) + min(3, 4) ==> 5
          #{a: 1, b: 2}.keys() ==> ["a", "b"]
          #{a: [1, ()]}.to_json() ==> {"a":[1,null]}
          type_of(1) + type_of("") + type_of(()) ==> i64string()
          "abc".len + [1].len() ==> 4
          range(0, 6, 2) ==> [0, 2, 4]
          """)
  void expressionsEvaluateAsInRhai(String expression, String text) {
    assertThat(run("<%= " + expression + " %>")).isEqualTo(text.replace("\\t", "\t").strip());
  }

  @ParameterizedTest(name = "{0} writes {1}")
  @CsvSource(
      delimiterString = " ==> ",
      quoteCharacter = '\0',
      textBlock =
          """
          let a = [1]; let b = a; b.push(2); print(a); print(b) ==> [1][1, 2]
          let a = [[1]]; a[0].push(2); print(a) ==> [[1, 2]]
          let a = [[1]]; let b = a.filter(|x| true); b[0].push(2); print(a) ==> [[1]]
          let m = #{}; m.x = 1; m["y"] = 2; m.x += 5; print(m) ==> #{"x": 6, "y": 2}
          let s = "abc"; s[1] = 'X'; s += "!"; print(s) ==> aXc!
          let s = " x "; s.trim(); print(s) ==> x
          let i = 0; while i < 3 { i += 1; if i == 2 { continue; } print(i); } ==> 13
          let i = 0; do { i += 1; } until i >= 3; print(i) ==> 3
          let x = loop { break 5; }; print(x) ==> 5
          for (x, i) in ["a", "b"] { print(x + i); } ==> a0b1
          for i in 0..3 { print(i) } for i in 0..=1 { print(i) } ==> 01201
          fn twice(x) { return x * 2; } print(twice(4)) ==> 8
          fn add(x) { this += x; } let a = 1; a.add(2); print(a) ==> 3
          fn fib(n) { if n < 2 { n } else { fib(n - 1) + fib(n - 2) } } print(fib(15)) ==> 610
          let n = 1; let f = |x| x + n; n = 10; print(f.call(1) + f(2)) ==> 23
          try { throw "oh"; } catch (e) { print("caught " + e) } ==> caught oh
          try { 1 / 0 } catch { print("caught") } ==> caught
          let x = 1; { let x = 2; } print(x) // a comment ==> 1
          /* one /* in */ another */ print(1) ==> 1
          let a = 1; if a == 1 { print("one") } [2].len() ==> one
          print(1); return; print(2) ==> 1
          """)
  void statementsExecuteAsInRhai(String code, String printed) {
    var lines = new StringBuilder();
    Script.parse("<% " + code + " %>").run(_ -> null, Limits.DEFAULT, lines::append);

    assertThat(lines).hasToString(printed);
  }

  private static String run(String template) {
    return Script.parse(template).run(_ -> null, Limits.DEFAULT, _ -> {});
  }
}
