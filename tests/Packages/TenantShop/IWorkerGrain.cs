namespace Shop;

public interface IWorkerGrain : IGrainWithStringKey
{
    Task WorkAsync(string key);
}
