/** Wherever streams take a serde, a Standard Schema validator stands for JSON that it validates. */
import * as client from '@odradek/client/any-world';

type Validator<Type> = client.StandardSchema<unknown, Type>;

export type Serde<Type> = client.Serde<Type> | Validator<Type>;
export type Serializer<Type> = client.Serializer<Type> | Validator<Type>;
export type Deserializer<Type> = client.Deserializer<Type> | Validator<Type>;

export function serializerOf<Type>(given: Serializer<Type>): client.Serializer<Type> {
  return '~standard' in given ? client.serdes.json(given) : given;
}

export function deserializerOf<Type>(given: Deserializer<Type>): client.Deserializer<Type> {
  return '~standard' in given ? client.serdes.json(given) : given;
}

export function serdeOf<Type>(given: Serde<Type>): client.Serde<Type> {
  return '~standard' in given ? client.serdes.json(given) : given;
}
