"""Django, with the migrations of its own applications and of a small shop."""

import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "clients" / "python"))
os.environ["DJANGO_SETTINGS_MODULE"] = "settings"

import django
from django.core.management import call_command
from harness import expect, run

django.setup()

from django.contrib.auth.models import Group, Permission, User  # noqa: E402
from django.db import DatabaseError, transaction  # noqa: E402
from django.db.migrations.recorder import MigrationRecorder  # noqa: E402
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


def _code(work: object) -> object:
    try:
        with transaction.atomic():
            work()  # type: ignore[operator]
    except DatabaseError as error:
        return getattr(error.__cause__, "sqlstate", None)
    return "no error"


def down() -> None:
    expect(_migrate("shop", "0001"), _migrate() - 1)
    _migrate("shop", "0001")


run(django.get_version(), {"up": up, "again": again, "rows": rows, "down": down}, 120)
