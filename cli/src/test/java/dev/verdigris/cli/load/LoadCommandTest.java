package dev.verdigris.cli.load;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.sun.net.httpserver.HttpServer;
import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.Cli;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.AddressText;
import dev.verdigris.config.Config;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests `load` against an in-process node. Each test has its own table.
class LoadCommandTest {
  private static final Charset WINDOWS = Charset.forName("windows-1252");
  private static final String PEOPLE = "id INTEGER PRIMARY KEY, full_name TEXT, zip TEXT, pay REAL";
  private static final String CLEAN =
      "id,full_name,zip,pay\n1,\"Müller, \"\"Jo\"\"\nJr\",01067,1234.5\n2,Zoë,,0.25\n";
  private static final List<String> CLEAN_ROWS =
      List.of("1|'Müller, \"Jo\"\nJr'|'01067'|1234.5", "2|'Zoë'|null|0.25");
  private static final AtomicInteger TABLES = new AtomicInteger();

  private static Agent agent;
  private static String api;
  private static VerdigrisClient node;

  private final String table = "t" + TABLES.incrementAndGet();
  private Cli cli = new Cli();

  @BeforeAll
  static void start(@TempDir Path directory) throws AgentException, InterruptedException {
    agent =
        Agent.start(
            Config.parse(
                """
                db.path = "%1$s/t.db"
                api.bind_addr = "127.0.0.1:0"
                gossip.bind_addr = "127.0.0.1:0"
                gossip.plaintext = true
                admin.uds_path = "%1$s/s"
                """
                    .formatted(directory),
                "test",
                Map.of()));
    api = AddressText.of(agent.apiAddresses().getFirst());
    node = new VerdigrisClient(URI.create("http://" + api), null);
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  private static Arguments form(String name, String text, String... options) {
    return arguments(name, text.getBytes(UTF_8), options);
  }

  private static Arguments encoded(String name, String text, Charset charset, String... options) {
    return arguments(name, text.getBytes(charset), options);
  }

  static Stream<Arguments> savedForms() {
    String body = CLEAN.substring(CLEAN.indexOf('\n') + 1);
    String semicolons =
        "id;full_name;zip;pay\n1;\"Müller, \"\"Jo\"\"\nJr\";01067;1.234,50\n2;Zoë;;0,25\n";
    String first =
        "{\"id\":1,\"full_name\":\"Müller, \\\"Jo\\\"\\nJr\",\"zip\":\"01067\",\"pay\":1234.5}";
    String second = "{\"pay\":2.5e-1,\"ID\":2,\"full_name\":\"Zo\\u00eb\"}";
    return Stream.of(
        form("clean", CLEAN),
        form("byte order mark", "\ufeff" + CLEAN),
        encoded("UTF-16", "\ufeff" + CLEAN, UTF_16LE),
        encoded("UTF-16 without a mark", CLEAN, UTF_16BE),
        encoded("Windows-1252", CLEAN, WINDOWS),
        encoded("DOS", CLEAN, Charset.forName("IBM850"), "--encoding=IBM850"),
        form("CRLF", CLEAN.replace("\n", "\r\n")),
        form("decimal commas", semicolons),
        form("sep line", "sep=;\n" + semicolons),
        form("tabs", semicolons.replace(';', '\t')),
        form("title", "Staff, 2026\n,,,\n\n" + CLEAN),
        form("title in both corners", "Staff,,,2026\n" + CLEAN),
        form("empty rows", CLEAN.replace("\n2,", "\n\n,,,\n2,") + " \n\u001a"),
        form("header case", "ID,Full_Name ,ZIP,Pay,,\n" + body),
        form("repeated header", CLEAN.replace("\n2,", "\n\ufeffid,full_name,zip,pay\n2,")),
        form("padding", semicolons.replace(";", "; ")),
        form(
            "all quoted",
            "\"id\",\"full_name\",\"zip\",\"pay\"\n"
                + "\"1\",\"Müller, \"\"Jo\"\"\nJr\",\"01067\",\"1,234.5\"\n"
                + "\"2\",\"Zoë\",\"\",\"0.25\"\n"),
        form("NULL marker", CLEAN.replace(",,", ",NA,"), "--null=NA"),
        form("no header", body, "--header-line=0", "--columns=id,full_name,zip,pay"),
        form("JSON", "[\n" + first + ",\n" + second + "\n]"),
        encoded("JSON Lines", "\ufeff" + first + "\r\n\r\n" + second, UTF_16LE),
        form(
            "wrapped JSON",
            "{\"meta\":{\"data\":[1]},\"data\":[" + first + "," + second + "],\"n\":[2]}",
            "--rows-key=data"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("savedForms")
  @Tag("long")
  void savedFormGivesSameRowsAsCleanFile(String name, byte[] input, String[] options) {
    var creating = new ArrayList<>(List.of(options));
    creating.add("--create");
    assertThat(load(input, creating.toArray(String[]::new))).as(cli.err()).isZero();
    assertThat(rows()).isEqualTo(CLEAN_ROWS);

    execute("DROP TABLE " + table);
    create(PEOPLE);
    assertThat(load(input, options)).as(cli.err()).isZero();
    assertThat(rows()).isEqualTo(CLEAN_ROWS);
    assertThat(cli.out()).isEqualTo("Loaded 2 rows into " + table + "\n");
  }

  static Stream<Arguments> invalidInputs() {
    return Stream.of(
        arguments("", "the input is empty"),
        arguments("PK\u0003\u0004", "a spreadsheet or a ZIP archive"),
        arguments("id,nme\n1,a\n", "line 1: table %s has no column \"nme\""),
        arguments("id,n,N\n1,2,3\n", "line 1: fields 2 and 3 are both named \"n\""),
        arguments("1,2\n3,4\n", "line 1: expected column names"),
        arguments("id,s\n1,\"a\nb\"\n2\n", "line 4: expected 2 fields as in the header in line 1"),
        arguments("id,s\n1,a\n2,b,c\n", "line 3: expected 2 fields"),
        arguments("id,s\n1,a\n2,\"b\n3,c\n", "line 3: a quote is not closed"),
        arguments("id,s\n1,\"a\"b\n", "line 2: text follows a closing quote"),
        arguments("id,s\n1,a\n2,\u0000\n", "line 3: the text contains a zero byte"),
        arguments("id;r\n1;1.234\n", "line 2, column \"r\": \"1.234\" is ambiguous"),
        arguments("id,r\n1,\"1,234\"\n", "--decimal point for 1234, or --decimal comma for 1.234"),
        arguments("id,n\n1,1.000\n", "line 2, column \"n\": \"1.000\" is ambiguous"),
        arguments("id;r\n1;1,5\n2;2.5\n", "line 3, column \"r\": \"2.5\" is not a number with"),
        arguments("id,n\n1,007\n", "line 2, column \"n\": \"007\" would lose its leading zeros"),
        arguments("id,u\n1,007\n", "line 2, column \"u\": \"007\" would lose digits"),
        arguments("id,n\n1,9223372036854775808\n", "does not fit in a 64-bit integer"),
        arguments("id,r\n1,9007199254740993\n", "has too many digits for a REAL"),
        arguments("id,n\n1,1.23457E+15\n", "may have been rounded"),
        arguments("id,n\n1,1.5\n", "\"1.5\" is not an integer"),
        arguments("id,n\n1,\u001b[2J\n", "\"·[2J\" is not a number"),
        arguments("id,d\n1,01/02/2026\n", "\"01/02/2026\" is ambiguous; specify --date-order"),
        arguments("id,d\n1,today\n", "\"today\" is not a date"),
        arguments("id,d\n1,2026-02-30\n", "line 2, column \"d\": date/time field value out of"),
        arguments("id,d\n1,2026-02-03 10:00\n", "would lose its time of day"),
        arguments("id\n1\n\n2\n1\n", "line 5: UNIQUE constraint failed"),
        arguments("id,n\n1,5\n2,-5\n", "line 3: CHECK constraint failed"),
        arguments("[{\"id\":1},{\"id\":1}]", "line 1, row 2: UNIQUE constraint failed"),
        arguments("{\"id\":1}\n{\"id\":2,}\n", "line 2: invalid JSON"),
        arguments("[{\"id\":1},\n{\"id\":2}", "line 2: the JSON ends inside a value"),
        arguments("{\"id\":1}\n{\"x\":2}\n", "line 2: table %s has no column \"x\""),
        arguments("{\"id\":1,\"id\":2}", "line 1: the key \"id\" occurs twice"),
        arguments("{\"id\":1,\"ID\":2}", "two keys of the object denote this column"),
        arguments("{\"s\":\"\\ud800\"}", "line 1: the value of \"s\" has an unpaired surrogate"),
        arguments("[[1,2]]", "line 1: expected a JSON object for each row"),
        arguments("{\"data\":[{\"id\":1}]}", "specify that key with --rows-key"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("invalidInputs")
  void invalidInputIsReportedAndChangesNothing(String input, String message) {
    create("id INTEGER PRIMARY KEY, s TEXT, n INTEGER CHECK (n >= 0), r REAL, d DATE, u STRING");
    assertFails(input, message.replace("%s", table));
    assertThat(rows()).isEmpty();
  }

  @Test
  void firstRowIsNotMistakenForHeader() {
    String input = "1,Ida,01067\n2,Max,10115\n";
    assertFails(input, "line 1: expected column names, but found the number \"1\"", "--create");
    assertFails(input, "--header-line 0", "--create", "--columns=id,name,zip");
    assertFails("Ida;612,5\nMax;840\n", "found the number \"612,5\"", "--create");
    loadText(input, "--create", "--header-line=0", "--columns=id,name,zip");
    assertThat(rows()).containsExactly("1|'Ida'|'01067'", "2|'Max'|'10115'");
  }

  @Test
  void headerMayContainNumbers() {
    loadText("country,2024,2025\nDE,1,2\n", "--create", "--dry-run");
    loadText("team,1,2,total\na,3,4,7\n", "--create", "--dry-run");
    loadText("team,1,2\na,3,4\n", "--create", "--key=team", "--header-line=1");
    loadText("team,1,2\nb,5,6\n");
    assertThat(rows()).containsExactly("'a'|3|4", "'b'|5|6");
  }

  @Test
  void headerWithEmptyColumnIsNotMistakenForTitle() {
    loadText("name,,note\na,,x\nb,,5\n", "--create", "--key=name");
    assertThat(rows()).containsExactly("'a'|'x'", "'b'|'5'");
  }

  @Test
  void headerWithUnnamedLastColumnKeepsAllRows() {
    loadText("name,city,\r\nIda,Berlin,new\r\nMax,Paris,3\r\n", "--create", "--key=name");
    assertThat(rows()).containsExactly("'Ida'|'Berlin'|'new'", "'Max'|'Paris'|'3'");
    assertThat(cli.err()).contains("field 3 has no name, and is read as column_3");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name,\nIda,new\nMax,old\n",
        "name,city\nIda,Berlin,new\nMax,Paris,3\n",
        "name,city,,\nIda,Berlin,new,x\nMax,Paris,3,y\n",
        "name,city,\nIda,Berlin,\n\nMax,Paris,new\nAna,Rome,old\n"
      })
  void recordThatMayBeTitleOrHeaderNeedsADecision(String input) {
    assertFails(input, "line 1: this may be a title, or a header", "--create");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          3.1                | 3.10               | '3.1'       | is TEXT because line 3 has "3.10"
          $1,234.50          | $89.50             | '$1,234.50' | is TEXT because line 2 has "$1,
          12,5 %             | 7 %                | '12,5 %'    | is TEXT because line 2
          (12.50)            | 3,00 €             | '(12.50)'   | is TEXT because line 2
          +49                | +1                 | '+49'       | is TEXT because line 2
          4930123456         | +4930123456        | '4930123456'| is TEXT because line 3
          0.5                | 9007199254740993   | '0.5'       | which a REAL would round
          0.5                | 9999999999999999.5 | '0.5'       | is TEXT because line 3
          89.50              | 1.25               | 89.5        | drops trailing zeros: line 2
          1.200              | 800                | 1.2         | --decimal comma
          1.100              | 1.200.300          | 1100        | drops thousands separators: line 2
          """)
  void createKeepsTextOrReportsWhatItDrops(String a, String b, String stored, String notice) {
    loadText("id,v\n1,\"" + a + "\"\n2,\"" + b + "\"\n", "--create");
    assertThat(rows().getFirst()).isEqualTo("1|" + stored);
    assertThat(cli.err()).contains("column \"v\"", notice);
  }

  @Test
  void createDecidesTheDecimalMarkPerColumn() {
    String input = "item;quantity\n1.1;1.200\n1.2;800\n";
    assertFails(input, "column \"quantity\": \"1.200\" is ambiguous", "--create");
    loadText(input, "--create", "--key=item", "--decimal=comma");
    assertThat(rows()).containsExactly("'1.1'|1200", "'1.2'|800");
  }

  @Test
  void createOffersAHeaderWithAnUnnamedColumnAboveNumbers() {
    assertFails("name,\nIda,5\nMax,6\n", "specify --header-line 1 or", "--create");
  }

  @Test
  void createIsSilentAboutOrdinaryNumbersAndText() {
    loadText("id,a,b\n1,1.0,B52\n2,0.10000000000000001,Main St 5\n", "--create");
    assertThat(cli.out()).contains("\"a\" REAL");
    assertThat(cli.err()).doesNotContain("column \"");
  }

  @Test
  void lastRowThatIsLabeledAsATotalNeedsADecision() {
    create("name TEXT PRIMARY KEY, n INTEGER");
    String file = "name,n\nSum,1\nb,2\n\nTotal:,3\n\n";
    assertFails(file, "line 5: the last row is labeled");
    loadText(file, "--totals=skip");
    assertThat(rows()).containsExactly("'Sum'|1", "'b'|2");
    loadText(file, "--totals=load", "--upsert");
    assertThat(count()).isEqualTo(3);
  }

  @Test
  void singleColumnMayHaveDecimalCommas() {
    loadText("amount\n1,5\n2\n1.002,75\n", "--create");
    assertThat(query("SELECT amount FROM " + table + " ORDER BY 1"))
        .containsExactly("1.5", "2.0", "1002.75");
  }

  @Test
  void ambiguousNumberFollowsItsOwnColumnOrTheOption() {
    create("id INTEGER PRIMARY KEY, a REAL, b REAL");
    assertFails("id;a;b\n1;1.234;1,234\n2;0,5;7\n", "column \"b\": \"1,234\" is ambiguous");
    loadText("id;a;b\n1;1.234;1,234\n2;0,5;7,0\n");
    loadText("id;a;b\n3;1.234;1,234\n", "--decimal=point");
    loadText("id,a,b\n4,1.234,\n");
    assertThat(rows())
        .containsExactly("1|1234.0|1.234", "2|0.5|7.0", "3|1.234|1234.0", "4|1.234|null");
  }

  @Test
  void emptyFieldDependsOnQuotesAndColumn() {
    create("id INTEGER PRIMARY KEY, a TEXT, b TEXT NOT NULL DEFAULT 'x', c INT NOT NULL DEFAULT 7");
    loadText("id,a,b,c\n1,,,\n2,\"\",\"\",\"\"\n3,short\n", "--allow-short-rows");
    loadText("id,a\n4,\n5,NA\n6,\"NA\"\n", "--null=NA");
    assertThat(rows())
        .containsExactly(
            "1|null|''|7",
            "2|''|''|7",
            "3|'short'|''|7",
            "4|''|'x'|7",
            "5|null|'x'|7",
            "6|'NA'|'x'|7");
  }

  @Test
  void quotedEmptyFieldIsTextIfOnlySomeFieldsAreQuoted() {
    create("a TEXT, id INTEGER PRIMARY KEY, m MONEY, x ANY");
    loadText("\"a\";\"id\";\"m\";\"x\"\n\"\";1;1,5;\"y\"\n");
    assertThat(rows()).containsExactly("''|1|1.5|'y'");
    assertFails("id,x\n2,007\n", "would lose digits");
  }

  @Test
  void fieldsAreMatchedRenamedOrSkipped() {
    create("id INTEGER PRIMARY KEY, first_name TEXT, twice INT AS (id * 2)");
    loadText("First Name,ID,twice,other\n\"a,1,0,x\n", "--ignore-unknown", "--quote=none");
    assertThat(cli.err()).contains("\"twice\", which is a generated", "\"other\", which is not");
    loadText("x,x,x\n2,skipped,b\n", "--columns=id,-,first_name");
    loadText("03,c\n", "--header-line=0", "--type=id=integer");
    assertThat(rows()).containsExactly("1|'\"a'|2", "2|'b'|4", "3|'c'|6");
  }

  @Test
  void createChoosesTypesThatPreserveEveryValue() {
    loadText(
        """
        id,big,long,zip,phone,ip,code,flag,mixed,real,none,
        1,9223372036854775807,12345678901234567890,10115,+4930123456,192.168.100.200,1E5,true,9007199254740993,1,,x
        2,-9007199254740993,1,01067,+4930123457,172.100.100.100,2E5,FALSE,0.5,2.5e-3,,y
        """,
        "--create");
    assertThat(rows())
        .containsExactly(
            "1|9223372036854775807|'12345678901234567890'|'10115'|'+4930123456'|'192.168.100.200'"
                + "|'1E5'|1|'9007199254740993'|1.0|null|'x'",
            "2|-9007199254740993|'1'|'01067'|'+4930123457'|'172.100.100.100'|'2E5'|0|'0.5'|0.0025"
                + "|null|'y'");
    assertThat(cli.out())
        .contains("\"id\" INTEGER NOT NULL PRIMARY KEY", "\"flag\" BOOLEAN", "\"column_12\" TEXT");
  }

  @Test
  void createConsidersLateRowAndLateWindowsByteOfPipe() {
    String input = csv(Batch.ROWS_MAX + 1, i -> i + "," + i) + "0,café\n";
    assertThat(input.length()).isGreaterThan(64 * 1024);
    assertThat(load(input.getBytes(WINDOWS), "--create")).as(cli.err()).isZero();
    assertThat(query("SELECT * FROM " + table + " LIMIT 2")).containsExactly("0|'café'", "1|'1'");
    assertThat(count()).isEqualTo(Batch.ROWS_MAX + 2);
    assertThat(cli.err())
        .containsOnlyOnce("Windows-1252")
        .contains("column \"v\" is TEXT because line 10003 has \"café\"");
  }

  @Test
  void mixedOrForeignEncodingIsReportedWithItsLine() {
    create("id INTEGER PRIMARY KEY, v TEXT");
    Charset bytes = Charset.forName("ISO-8859-1");
    assertThat(load("id,v\n1,\u00c3\u00a9\n2,\u00e9\n".getBytes(bytes))).isOne();
    assertThat(cli.err()).contains("line 3: byte 0xE9 is not valid UTF-8");
    assertThat(load("id,v\n1,\u00e9\n2,\u00c3\u00a9\n".getBytes(bytes))).isOne();
    assertThat(cli.err()).contains("line 3: the text is neither UTF-8 nor Western");
    assertThat(load("id,v\n1,Привет\n".getBytes(Charset.forName("windows-1251")))).isOne();
    assertThat(cli.err()).contains("line 2: the text is neither UTF-8 nor Western");
  }

  @Test
  void createGeneratesKeyAndTreatsHeaderAsText() {
    loadText("\"a\"\" TEXT); DROP TABLE x; --\",?,id\n1,2,\n1,2,5\n", "--create");
    assertThat(query("SELECT name, pk FROM pragma_table_info('" + table + "')"))
        .containsExactly("'row_id'|1", "'a\" TEXT); DROP TABLE x; --'|0", "'?'|0", "'id'|0");
    assertThat(count()).isEqualTo(2);
  }

  @Test
  void failedOrDryCreateLeavesNoTable() {
    assertFails("a,b\n1,2\n1,3\n", "line 3: UNIQUE constraint failed", "--create", "--key=a");
    assertFails("a;b\n1;2\n2;1.234\n", "line 3, column \"b\": \"1.234\" is ambiguous", "--create");
    assertFails("a,b\n1,2\n", "--upsert needs this key column", "--create", "--upsert");
    loadText("a,b\n1,2\n1,3\n", "--create", "--key=A,b", "--dry-run", "--type=b=TEXT");
    assertThat(cli.out()).contains("\"b\" TEXT NOT NULL,\n  PRIMARY KEY (\"a\", \"b\")");
    assertThat(load(new byte[0], "--create", "--type=b=TEXT); DROP TABLE x")).isEqualTo(2);
    assertFails("a\n1\n", "there is no table " + table + "; specify --create");
  }

  @Test
  void jsonKeepsTypesDigitsAndLateKeys() {
    loadText(
        """
        {"id":9007199254740993,"text":"1","on":true,"huge":123456789012345678901234567890}
        {"id":9007199254740995,"text":"2","on":null,"late":{"n":[1.10, 12345678901234567890]}}
        """,
        "--create");
    assertThat(rows())
        .containsExactly(
            "9007199254740993|'1'|1|'123456789012345678901234567890'|null",
            "9007199254740995|'2'|null|null|'{\"n\":[1.10,12345678901234567890]}'");
  }

  @Test
  void upsertUpdatesOnlyTheGivenColumnsInFileOrder() {
    create("id INTEGER PRIMARY KEY, mail TEXT UNIQUE, a TEXT, b TEXT");
    loadText("id,mail,a,b\n1,x,a,b\n");
    loadText("id,a\n1,first\n2,new\n1,last\n", "--upsert");
    loadText("{\"id\":2,\"b\":\"B\"}\n{\"id\":2,\"a\":null}", "--upsert");
    loadText("mail,b\nx,by mail\n", "--upsert", "--key=mail");
    assertThat(rows()).containsExactly("1|'x'|'last'|'by mail'", "2|null|null|'B'");
  }

  @Test
  void typedColumnsGetTheFormThatPostgresClientsStore() {
    create(
        "id UUID PRIMARY KEY, at TIMESTAMP, day DATE, ok BOOLEAN, price NUMERIC(6,2),"
            + " tags _int4, small pg_int2, code VARCHAR(2)");
    loadText(
        """
        id;at;day;ok;price;tags;small
        A0EEBC999C0B4EF8BB6D6BB9BD380A11;2026-01-02T03:04:05.500+02:00;31/12/2026;yes;1.234,50;{1,NULL};7
        a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a12;2/1/2026 1:05 PM;1.2.2026;f;3;["2"];8,0
        """,
        "--date-order=dmy");
    assertThat(rows())
        .containsExactly(
            "'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'|'2026-01-02 01:04:05.5'|'2026-12-31'|1|1234.5"
                + "|'[1,null]'|7|null",
            "'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a12'|'2026-01-02 13:05:00'|'2026-02-01'|0|3|'[2]'|8"
                + "|null");
    assertFails("small\n40000\n", "out of range for type smallint");
    assertFails("code\nabc\n", "line 2, column \"code\": value too long");
    assertFails("tags\n[1.5\n", "line 2, column \"tags\"");
  }

  @Test
  void unambiguousDatesNeedNoOption() {
    create("id INTEGER PRIMARY KEY, day DATE");
    loadText(
        "id;day\n1;2026-01-02\n2;2.1.2026\n3;2026/01/02\n4;2-Jan-2026\n5;January 2, 2026\n"
            + "6;2026-01-02 00:00:00\n");
    assertThat(query("SELECT DISTINCT day FROM " + table)).containsExactly("'2026-01-02'");
    assertFails("", "the input is empty", "--format=jsonl");
  }

  @Test
  void enumColumnAcceptsOnlyItsLabels() {
    execute("CREATE TABLE vg_enum_mood (id INTEGER PRIMARY KEY, \"=sad\" REAL DEFAULT 1)");
    create("id INTEGER PRIMARY KEY, mood enum_text_mood");
    assertFails(
        "id,mood\n1,sad\n2,glad\n", "line 3, column \"mood\": invalid input value for enum");
  }

  @Test
  void outputOfQueryLoadsUnchanged(@TempDir Path directory) throws IOException {
    create("id INTEGER PRIMARY KEY, text TEXT, real REAL, data BLOB");
    execute(
        "INSERT INTO "
            + table
            + " VALUES (1, '', 0.1, x'00ff'), (2, NULL, 1e300, x''), (3, ' a,\"\n', 1.234, NULL)");
    String select = "SELECT id, text, real, quote(data) FROM " + table;
    List<String> before = query(select);
    for (String format : List.of("csv", "json", "ndjson")) {
      var export = new Cli();
      export.execute(
          "query", "--api-addr=" + api, "--header", "--format=" + format, "SELECT * FROM " + table);
      Path file = Files.writeString(directory.resolve("rows." + format), export.out());
      execute("DELETE FROM " + table);
      assertThat(cli.execute("load", "--api-addr=" + api, table, file.toString()))
          .as(cli.err())
          .isZero();
      assertThat(query(select)).as(format).isEqualTo(before);
    }
  }

  @Test
  void foreignKeyViolationNamesLineAndValue() {
    String parent = table + "_parent";
    execute("CREATE TABLE " + parent + " (id INTEGER PRIMARY KEY)");
    execute("INSERT INTO " + parent + " VALUES (1)");
    create(
        "id INTEGER PRIMARY KEY, boss INTEGER REFERENCES %s, team INTEGER REFERENCES %s (id)"
                .formatted(table, parent)
            + " DEFERRABLE INITIALLY DEFERRED");
    assertFails(
        "id,boss,team\n1,2,1\n2,,9\n", "line 3: FOREIGN KEY constraint failed: table " + parent);
    assertThat(cli.err()).contains("team = \"9\"");
    assertFails("id,boss,team\n1,2,1\n2,7,1\n", "line 3: FOREIGN KEY constraint failed");
    loadText("id,boss,team\n1,2,1\n2,,1\n");
    assertThat(count()).isEqualTo(2);
  }

  @Test
  void lateFailureReportsLoadedRowsAndLoadResumes() {
    create("id INTEGER PRIMARY KEY, v INTEGER CHECK (v >= 0)");
    int total = Batch.ROWS_MAX + 1_500;
    String good = csv(total, i -> i + ",1");
    assertThat(load(good.replace("\n11234,1\n", "\n11234,-1\n").getBytes(UTF_8))).isOne();
    assertThat(cli.err())
        .contains(
            "line 11235: CHECK constraint failed",
            "loaded 10,000 rows, up to and including line 10001",
            "--resume-after 10000");
    assertThat(count()).isEqualTo(10_000);

    loadText(good, "--resume-after=10000");
    assertThat(count()).isEqualTo(total);
  }

  @Test
  void interruptionStopsBetweenTransactions(@TempDir Path directory)
      throws IOException, InterruptedException {
    create("id INTEGER PRIMARY KEY, v INTEGER");
    Path file = Files.writeString(directory.resolve("in"), csv(Batch.ROWS_MAX + 1, i -> i + ",1"));
    var loaded = new AtomicLong();
    try (Source source = Source.open(file)) {
      Loader.Outcome outcome =
          loader(source, node).run(List.of(), () -> loaded.get() > 0, loaded::set);
      assertThat(outcome.failure()).isEqualTo("interrupted");
      assertThat(outcome.rows()).isEqualTo(Batch.ROWS_MAX).isEqualTo(count());
    }
  }

  @Test
  void busyNodeIsRetriedAndLostResponseLeavesRowsInDoubt(@TempDir Path directory)
      throws IOException, InterruptedException {
    create("id INTEGER PRIMARY KEY, v INTEGER");
    Path file = Files.writeString(directory.resolve("in"), csv(3, i -> i + ",1"));
    var requests = new AtomicInteger();
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    proxy.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(requests.incrementAndGet() == 1 ? 503 : 502, -1);
          exchange.close();
        });
    proxy.start();
    try (Source source = Source.open(file)) {
      URI address = URI.create("http://127.0.0.1:" + proxy.getAddress().getPort());
      Loader.Outcome outcome =
          loader(source, new VerdigrisClient(address, null)).run(List.of(), () -> false, _ -> {});
      assertThat(requests).hasValue(2);
      assertThat(outcome.rows()).isZero();
      assertThat(outcome.inDoubt()).extracting(Row::line).containsExactly(2L, 3L, 4L);
    } finally {
      proxy.stop(0);
    }
  }

  private Loader loader(Source source, VerdigrisClient receiver) throws IOException {
    TargetTable target = requireNonNull(TargetTable.read(node, table));
    var numbers = new NumberReader.Context(null, true, false);
    var rows =
        new RowMapper(
            new InputOptions().open(source, Source.STANDARD_INPUT, _ -> false, _ -> {}),
            target,
            target.columns().stream()
                .map(column ->
                    new ValueConverter(column, null, new NumberReader(numbers, null), null))
                .toList(),
            new RowMapper.Rules(List.of(), false, 0),
            _ -> {});
    return new Loader(receiver, rows, new InsertStatements(target, List.of()), _ -> {});
  }

  private static String csv(int rows, IntFunction<String> row) {
    return IntStream.rangeClosed(1, rows)
        .mapToObj(row)
        .collect(Collectors.joining("\n", "id,v\n", "\n"));
  }

  private int load(byte[] input, String... options) {
    var arguments = new ArrayList<>(List.of("load", "--api-addr=" + api, table));
    arguments.addAll(List.of(options));
    cli = new Cli();
    return cli.executeWithInput(input, arguments.toArray(String[]::new));
  }

  private void loadText(String input, String... options) {
    assertThat(load(input.getBytes(UTF_8), options)).as(cli.err()).isZero();
  }

  private void assertFails(String input, String message, String... options) {
    assertThat(load(input.getBytes(UTF_8), options)).as(cli.out()).isOne();
    assertThat(cli.err()).contains(message).doesNotContain("this is a bug");
  }

  private void create(String columns) {
    execute("CREATE TABLE " + table + " (" + columns + ")");
  }

  private static void execute(String sql) {
    node.transact(List.of(Statement.of(sql)), null);
  }

  private long count() {
    return Long.parseLong(query("SELECT count(*) FROM " + table).getFirst());
  }

  private List<String> rows() {
    return query("SELECT * FROM " + table + " ORDER BY 1");
  }

  /// Returns the rows with quotes around text, so that each value's type is visible.
  private static List<String> query(String sql) {
    var rows = new ArrayList<String>();
    node.query(
        Statement.of(sql),
        null,
        new RowSink() {
          @Override
          public void columns(List<String> names) {}

          @Override
          public void row(List<@Nullable Object> values) {
            rows.add(
                values.stream()
                    .map(value ->
                        value instanceof String ? "'" + value + "'" : String.valueOf(value))
                    .collect(Collectors.joining("|")));
          }
        });
    return rows;
  }
}
