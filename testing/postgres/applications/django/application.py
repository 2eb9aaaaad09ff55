"""Django's migrations, ORM, admin site and management commands."""

import io
import json
import os
import tempfile
from collections.abc import Callable
from datetime import timedelta
from decimal import Decimal

os.environ["DJANGO_SETTINGS_MODULE"] = "settings"

import django
from django.core.management import call_command
from harness import expect, run
from waiting import eventually

django.setup()

from django.contrib.auth.models import Group, Permission, User  # noqa: E402
from django.db import DatabaseError, transaction  # noqa: E402
from django.db.migrations.recorder import MigrationRecorder  # noqa: E402
from django.db.models import Count, Exists, F, OuterRef, Sum  # noqa: E402
from django.test import Client  # noqa: E402
from django.utils import timezone  # noqa: E402
from shop.models import Customer, Order, Product  # noqa: E402


def _migrate(*arguments: str) -> int:
    call_command("migrate", *arguments, verbosity=0)
    return int(MigrationRecorder.Migration.objects.count())


def up() -> None:
    expect(_migrate() > 15, True, "so many migrations")


def again() -> None:
    expect(_migrate(), _migrate())


def rows() -> None:
    user = User.objects.create_user("ida", "ida@example.org", "secret")
    editors = Group.objects.create(name="editors")
    editors.permissions.add(Permission.objects.get(codename="add_order"))
    user.groups.add(editors)
    expect(User.objects.get(username="ida").has_perm("shop.add_order"), True)
    customer = Customer.objects.create(email="bo@example.org", name="Bo")
    order = Order.objects.create(customer=customer, quantity=3)
    order.products.add(Product.objects.create(title="Tea", price="4.50"))
    expect(Order.objects.get(products__title="Tea").customer.email, "bo@example.org")
    expect(_code(lambda: Customer.objects.create(email="bo@example.org", name="B")), "23505")
    expect(_code(lambda: Order.objects.create(customer_id=7, quantity=1)), "23503")
    expect(_code(lambda: Order.objects.create(customer=customer, quantity=-1)), "23514")
    expect(_code(lambda: Customer.objects.create(email="c@example.org", name=None)), "23502")


def _code(work: Callable[[], object]) -> object:
    try:
        with transaction.atomic():
            work()
    except DatabaseError as error:
        return getattr(error.__cause__, "sqlstate", None)
    return "no error"


def queries() -> None:
    Product.objects.bulk_create(
        [
            Product(title="Coffee 100%", price="100.00", attributes={"origin": "Peru", "kg": 2}),
            Product(title="Éclair", price="0.10", attributes={"tags": ["sweet"]}),
        ]
    )
    products = Product.objects.order_by("title").values_list("title", flat=True)
    expect(list(products.filter(title__contains="0%")), ["Coffee 100%"])
    expect(list(products.filter(title__startswith="tea")), [])
    expect(list(products.filter(title__icontains="CLAIR")), ["Éclair"])
    expect(list(products.filter(attributes__origin="Peru", attributes__kg__gt=1)), ["Coffee 100%"])
    expect(list(products.filter(attributes__contains={"tags": ["sweet"]})), ["Éclair"])
    ordered = Exists(Order.objects.filter(products=OuterRef("pk")))
    expect(list(products.filter(ordered)), ["Tea"])
    with transaction.atomic():
        coffee = Product.objects.select_for_update().get(title__startswith="Coffee")
        coffee.price = F("price") / 8
        coffee.save()
    expect(Product.objects.aggregate(total=Sum("price")), {"total": Decimal("17.10")})
    recent = Customer.objects.filter(joined__gt=timezone.now() - timedelta(days=1))
    expect(list(recent.annotate(n=Count("order")).values_list("name", "n")), [("Bo", 1)])
    expect(recent.filter(joined__date=timezone.localdate(recent.get().joined)).count(), 1)
    Customer.objects.bulk_create(
        [Customer(email="bo@example.org", name="Bob")],
        update_conflicts=True,
        unique_fields=["email"],
        update_fields=["name"],
    )
    expect(Customer.objects.get().name, "Bob")


def second_node() -> None:
    eventually(lambda: Order.objects.using("second").get().customer.name, "Bob")
    customer = Customer.objects.using("second").create(email="cy@example.org", name="Cy")
    customer.order_set.create(quantity=2)
    eventually(lambda: Order.objects.aggregate(n=Sum("quantity")), {"n": 5})
    Customer.objects.filter(name="Cy").delete()
    eventually(Order.objects.using("second").count, 1)


def admin() -> None:
    User.objects.create_superuser("root", "root@example.org", "secret")
    browser = Client()
    expect(browser.login(username="root", password="secret"), True)
    form = {"email": "di@example.org", "name": "Di"}
    expect(browser.post("/admin/shop/customer/add/", form).status_code, 302)
    customer = Customer.objects.get(name="Di")
    for path in ("", "shop/customer/?q=DI%40", f"shop/customer/{customer.pk}/history/"):
        expect(customer.name in browser.get(f"/admin/{path}").content.decode(), True, path)
    expect(browser.get("/admin/auth/user/?is_staff__exact=1").status_code, 200)
    browser.post(f"/admin/shop/customer/{customer.pk}/delete/", {"post": "yes"})
    expect(Customer.objects.filter(name="Di").exists(), False)


def inspectdb() -> None:
    models = io.StringIO()
    call_command("inspectdb", database="second", stdout=models)
    for field in (
        "id = models.BigAutoField(primary_key=True)",
        "email = models.CharField(unique=True, max_length=254)",
        "joined = models.DateTimeField()",
        "price = models.DecimalField(max_digits=10, decimal_places=2)",
        "attributes = models.JSONField()",
        "quantity = models.IntegerField()",
        "action_flag = models.SmallIntegerField()",
        "customer = models.ForeignKey(ShopCustomer, models.DO_NOTHING)",
        "unique_together = (('order', 'product'),)",
    ):
        expect(field in models.getvalue(), True, field)
    expect("Unable to inspect" in models.getvalue(), False, "errors")


def flush() -> None:
    migrations = _migrate()
    call_command("flush", interactive=False, verbosity=0)
    expect([model.objects.count() for model in (User, Customer, Order, Product)], [0] * 4)
    expect(MigrationRecorder.Migration.objects.count(), migrations)
    Customer.objects.create(email="bo@example.org", name="Tab\tand \\ backslash")
    eventually(lambda: [each.name[:3] for each in Customer.objects.using("second")], ["Tab"])


def loaddata() -> None:
    """Loads rows with explicit keys, after which Django resets the sequences."""
    with tempfile.NamedTemporaryFile("w", suffix=".json") as fixture:
        json.dump([{"model": "auth.group", "pk": 1_900_000_000, "fields": {"name": "a"}}], fixture)
        fixture.flush()
        call_command("loaddata", fixture.name, verbosity=0)
    expect(Group.objects.create(name="b").pk > 1_900_000_000, True, "greater key")


def down() -> None:
    expect(_migrate("shop", "0001"), _migrate() - 1)
    _migrate("shop", "0001")


CASES = (up, again, rows, queries, second_node, admin, inspectdb, loaddata, down, flush)
run(django.get_version(), {case.__name__.replace("_", "-"): case for case in CASES}, 120)
