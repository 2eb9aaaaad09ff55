from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("shop", "0001_initial")]
    operations = [
        migrations.AddField("order", "note", models.CharField(default="none", max_length=200)),
        migrations.AddField("product", "attributes", models.JSONField(default=dict)),
        migrations.AlterField("customer", "name", models.CharField(default="", max_length=80)),
    ]
