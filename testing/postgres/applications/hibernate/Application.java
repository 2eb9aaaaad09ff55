import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/// Hibernate ORM: schema generation and validation, sessions, HQL and JDBC metadata.
public final class Application {
  private static final Duration REPLICATION_MAX = Duration.ofSeconds(30);
  private static final Instant ISSUED = Instant.parse("2024-02-29T12:30:00.123456Z");

  enum State {
    OPEN,
    PAID
  }

  @Entity(name = "Client")
  static class Client {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Long id;

    @Column(nullable = false, unique = true, length = 40)
    String name;

    @Version int version;

    @OneToMany(mappedBy = "client", cascade = CascadeType.ALL)
    List<Invoice> invoices = new ArrayList<>();
  }

  @Entity(name = "Invoice")
  static class Invoice {
    /// Hibernate's default strategy, which reserves blocks of 50 keys from a sequence.
    @Id @GeneratedValue Long id;

    @ManyToOne(optional = false)
    Client client;

    @Column(precision = 12, scale = 2)
    BigDecimal amount;

    @Enumerated(EnumType.STRING)
    State state = State.OPEN;

    Instant issued = ISSUED;
    boolean reminded;
  }

  private Application() {}

  public static void main(String[] arguments) {
    System.out.println("version " + org.hibernate.Version.getVersionString());
    try (SessionFactory first = connect("PGPORT");
        SessionFactory second = connect("SECOND_PGPORT")) {
      run("create", () -> first.getSchemaManager().create(true));
      run("work", () -> work(first));
      run("second-node", () -> workOnBoth(first, second));
      run("validate", () -> second.getSchemaManager().validateMappedObjects());
      run("metadata", () -> second.inSession(s -> s.doWork(c -> metadata(c.getMetaData()))));
    }
  }

  private static SessionFactory connect(String portVariable) {
    String url =
        "jdbc:postgresql://%s:%s/%s?sslmode=verify-full&sslrootcert=%s"
            .formatted(
                System.getenv("PGHOST"),
                System.getenv(portVariable),
                System.getenv("PGDATABASE"),
                System.getenv("PGSSLROOTCERT"));
    return new Configuration()
        .addAnnotatedClasses(Client.class, Invoice.class)
        .setJdbcUrl(url)
        .setCredentials(System.getenv("PGUSER"), System.getenv("PGPASSWORD"))
        .setProperty("hibernate.hbm2ddl.halt_on_error", true)
        .setProperty("hibernate.jdbc.batch_size", 20)
        .buildSessionFactory();
  }

  private static void work(SessionFactory factory) {
    addClient(factory, "Ida");
    factory.inTransaction(session -> {
      Client ida =
          session
              .createSelectionQuery("from Client where name ilike 'id%'", Client.class)
              .setLockMode(LockModeType.PESSIMISTIC_WRITE)
              .getSingleResult();
      ida.name = "Ida B.";
      expect(ida.invoices.getFirst().issued, ISSUED);
      session
          .createMutationQuery("update Invoice set amount = amount / 2, state = :state")
          .setParameter("state", State.PAID)
          .executeUpdate();
    });
    String query =
        "select c.version from Client c join c.invoices i where not i.reminded"
            + " and year(i.issued) = 2024 group by c.version having count(i) = 60";
    expect(single(factory, query), 1);
  }

  private static void workOnBoth(SessionFactory first, SessionFactory second) {
    String total = "select sum(amount) from Invoice";
    eventually(() -> single(second, total), new BigDecimal("3.00"));
    addClient(second, "Bo");
    addClient(first, "Cy");
    eventually(() -> single(first, total), new BigDecimal("15.00"));
  }

  private static void addClient(SessionFactory factory, String name) {
    var client = new Client();
    client.name = name;
    for (int i = 0; i < 60; i++) {
      var invoice = new Invoice();
      invoice.client = client;
      invoice.amount = new BigDecimal("0.10");
      client.invoices.add(invoice);
    }
    factory.inTransaction(session -> session.persist(client));
  }

  private static void metadata(DatabaseMetaData database) throws SQLException {
    String[] tables = {"TABLE"};
    expect(values(database.getTables(null, "public", "%", tables), 3), "client invoice");
    expect(values(database.getSchemas(null, "pub%"), 1), "public");
    expect(values(database.getColumns(null, null, "client", "%"), 6), "int8 varchar int4");
    expect(values(database.getPrimaryKeys(null, null, "invoice"), 4), "id");
    expect(values(database.getImportedKeys(null, null, "invoice"), 8), "client_id");
    expect(values(database.getIndexInfo(null, null, "client", true, true), 9), "name id");
  }

  private static String values(ResultSet rows, int column) throws SQLException {
    var values = new ArrayList<String>();
    while (rows.next()) {
      values.add(rows.getString(column));
    }
    return String.join(" ", values);
  }

  private static Object single(SessionFactory factory, String query) {
    return factory.fromTransaction(
        session -> session.createSelectionQuery(query, Object.class).getSingleResult());
  }

  private static void eventually(Supplier<Object> read, Object expected) {
    Instant deadline = Instant.now().plus(REPLICATION_MAX);
    while (true) {
      try {
        expect(read.get(), expected);
        return;
      } catch (RuntimeException failure) {
        if (Instant.now().isAfter(deadline)) {
          throw failure;
        }
        LockSupport.parkNanos(50_000_000);
      }
    }
  }

  private static void expect(Object actual, Object expected) {
    if (!Objects.equals(actual, expected)) {
      throw new IllegalStateException(actual + " instead of " + expected);
    }
  }

  private static void run(String name, Runnable test) {
    try {
      test.run();
      System.out.println("ok " + name);
    } catch (RuntimeException failure) {
      String reason = failure + ": " + failure.getCause();
      System.out.println("failed " + name + ": " + reason.replaceAll("\\s+", " "));
    }
  }
}
