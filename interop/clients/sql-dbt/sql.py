"""Statements through psycopg2, the driver of dbt-postgres."""

import os

import psycopg2


def connect():
    return psycopg2.connect(host="127.0.0.1", port=os.environ["PGPORT"], user="ann", dbname="odradek")


connection = connect()
connection.autocommit = True


def run(statement, parameters=None):
    """The rows, or else the command tag."""
    with connection.cursor() as cursor:
        cursor.execute(statement, parameters)
        return cursor.fetchall() if cursor.description else cursor.statusmessage
