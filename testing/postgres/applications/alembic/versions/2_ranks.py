"""Ranks of members."""

import sqlalchemy as sa
from alembic import op

revision = "2"
down_revision = "1"


def upgrade() -> None:
    teams = sa.table("team", sa.column("name", sa.Text))
    op.bulk_insert(teams, [{"name": "first"}, {"name": "second"}])
    op.add_column("member", sa.Column("rank", sa.Integer, server_default="5", nullable=False))
    op.alter_column("member", "rank", server_default=None)
    op.alter_column("member", "nick", type_=sa.String(40))
    op.create_unique_constraint("one_rank", "member", ["team_id", "rank"])


def downgrade() -> None:
    op.drop_constraint("one_rank", "member")
    op.drop_column("member", "rank")
