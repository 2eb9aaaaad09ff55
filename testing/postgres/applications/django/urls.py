"""The admin site, with the shop's customers."""

from django.contrib import admin
from django.urls import path
from shop.models import Customer

admin.site.register(
    Customer,
    date_hierarchy="joined",
    list_display=["name", "email"],
    search_fields=["name", "email"],
)
urlpatterns = [path("admin/", admin.site.urls)]
